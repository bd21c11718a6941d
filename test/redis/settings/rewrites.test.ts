/** When a machine writes its file, which the test lets succeed or fail by hand. */
import { expect } from 'chai';

import { type Done, NO_REWRITE, type Rewrite, ConfigRewrites } from '../../../src/redis/settings/rewrites.ts';

const OTHERS: Rewrite = { version: 50, recordVersion: 3, values: [['hz', '20']] };

describe('the rewrites of a machine', () => {
  let rewrites: ConfigRewrites;
  let events: string[];
  let running: Done[];
  let isEdited: boolean;

  const answer: Done = (failure) => void events.push(failure ?? 'OK');
  const finish = (failure?: string): void => running.shift()?.(failure);
  const news = (): readonly string[] => events.splice(0);

  let writtenAt: number;

  beforeEach(() => {
    [events, running, isEdited] = [[], [], false];
    rewrites = new ConfigRewrites((values) => events.push(`adopt ${values.join()}`));
    rewrites.onNew = ({ version, recordVersion }) => events.push(`share ${version} ${recordVersion}`);
    rewrites.attach({
      last: NO_REWRITE,
      rewriteAfter: ({ version }) => ({ version: version + 1, values: [] }),
      isEditedAfter: () => isEdited,
      write: ({ version, recordVersion }, done) => {
        events.push(`write ${version}`);
        writtenAt = recordVersion;
        running.push(done);
      },
    });
  });

  it("are refused until the cluster's record is heard", () => {
    rewrites.rewrite(answer);
    expect(news()).to.deep.equal(["this machine has not received the cluster's users and maxmemory yet"]);
  });

  it('run one at a time, and those who ask meanwhile share the next one', () => {
    rewrites.learnRecord(3);
    for (let count = 0; count < 3; count += 1) rewrites.rewrite(answer);
    expect(news()).to.deep.equal(['write 1']);
    finish();
    expect(news()).to.deep.equal(['share 1 3', 'OK', 'write 2']);
    finish();
    expect(news()).to.deep.equal(['share 2 3', 'OK', 'OK']);
  });

  it('are not shared if they fail', () => {
    rewrites.learnRecord(0);
    rewrites.rewrite(answer);
    finish('full');
    expect(news()).to.deep.equal(['write 1', 'full']);
  });

  it("follow another machine's once they know the record that it knew", () => {
    rewrites.heard(OTHERS);
    rewrites.learnRecord(2);
    expect(news()).to.deep.equal(['share 50 3']);
    rewrites.learnRecord(3);
    finish();
    rewrites.heard(OTHERS);
    expect(news()).to.deep.equal(['adopt hz,20', 'write 50']);
  });

  it('name the record that is in force when they are written', () => {
    rewrites.learnRecord(8);
    rewrites.heard(OTHERS);
    expect(writtenAt).to.equal(8);
  });

  it('leave a file alone that was edited later, unless a client waits', () => {
    isEdited = true;
    rewrites.learnRecord(3);
    rewrites.heard(OTHERS);
    expect(news()).to.deep.equal(['share 50 3']);
    rewrites.follow(answer);
    expect(news()).to.deep.equal(['adopt hz,20', 'write 50']);
    finish('full');
    expect(news()).to.deep.equal(['full']);
  });

  it('let only so many wait for a disk that hangs', () => {
    rewrites.learnRecord(0);
    for (let count = 0; count < 10_002; count += 1) rewrites.rewrite(answer);
    expect(news()).to.deep.equal(['write 1', 'too many rewrites are waiting']);
  });
});
