/** What CONFIG makes of the settings with which `piazza-server` has started. */
import { expect } from 'chai';

import { OK } from '../../../src/common/reply.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { directivesIn } from '../../../src/server/config/directives.ts';
import { setupOf } from '../../../src/server/config/setup.ts';
import { applySettings } from '../../../src/server/io/shown-settings.ts';

const ignore = (): void => undefined;

function startedWith(...lines: readonly string[]): Settings {
  const setup = setupOf(directivesIn('redis.conf', lines), { env: {}, hash: String, pathOf: () => '/data' });
  if ('complaints' in setup) throw new Error(setup.complaints.join('\n'));
  const settings = new Settings();
  const server = { port: 6379, connectionsMax: 100 };
  const coordination = { follow: ignore };
  const deps = { settings, server, coordination, live: {} };
  applySettings(setup, deps as unknown as Parameters<typeof applySettings>[1]); // Without a file it uses no more.
  return settings;
}

/** What takes the place of the cluster's `minCopies` afterwards. */
function afterSet(settings: Settings, name: string, value: number): number | undefined {
  expect(settings.set([Buffer.from(name), Buffer.from(`${value}`)])).to.equal(OK);
  return settings.tuning.replicasToWrite;
}

describe('min-replicas-to-write of a server', () => {
  for (const line of ['min-replicas-to-write 1', 'min-slaves-to-write 1', 'min-replicas 2'])
    for (const name of ['min-replicas-to-write', 'min-slaves-to-write'])
      it(`is the cluster's with ${line}, until ${name} is raised or lowered`, () => {
        const settings = startedWith(line);
        expect(settings.shownOf('min-replicas-to-write')).to.equal('1');
        expect(settings.tuning.replicasToWrite).to.equal(undefined);
        expect([2, 0, 1].map((value) => afterSet(settings, name, value))).to.deep.equal([2, 0, 1]);
      });

  it('is shown with a lag of 0, and in force once another lag is set', () => {
    const settings = startedWith('min-replicas-to-write 2', 'min-slaves-max-lag 0');
    expect(settings.shownOf('min-replicas-to-write')).to.equal('2');
    expect(settings.tuning.replicasToWrite).to.equal(undefined);
    expect(afterSet(settings, 'min-replicas-max-lag', 10)).to.equal(2);
  });

  it('is not turned off by setting it, where only the file has a lag of 0', () => {
    const settings = startedWith('min-replicas 3', 'min-replicas-max-lag 0');
    expect(afterSet(settings, 'min-replicas-to-write', 2)).to.equal(undefined);
  });

  it('is turned off when a lag of 0 is set', () => {
    expect(afterSet(startedWith('min-replicas-to-write 2'), 'min-replicas-max-lag', 0)).to.equal(0);
  });

  it("stays a client's after CONFIG REWRITE and a restart", () => {
    const settings = startedWith('min-replicas-to-write 2');
    settings.noteRewritten([['min-replicas-to-write', '2']]);
    expect(settings.tuning.replicasToWrite).to.equal(2);
  });

  it('is the last one that it has heard while it started', () => {
    const settings = new Settings();
    for (const value of ['2', '0']) settings.learn('min-replicas-to-write', value);
    settings.takeOver({ facts: [], live: { 'min-replicas-to-write': {} } });
    expect(settings.tuning.replicasToWrite).to.equal(0);
  });
});
