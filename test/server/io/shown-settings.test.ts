/** What CONFIG makes of the settings with which `piazza-server` has started. */
import { expect } from 'chai';

import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { Settings } from '../../../src/redis/session/config/settings.ts';
import { directivesIn } from '../../../src/server/config/directives.ts';
import { setupOf } from '../../../src/server/config/setup.ts';
import { applySettings } from '../../../src/server/io/shown-settings.ts';

const ignore = (): void => undefined;

function startedWith(...lines: readonly string[]): Settings {
  const setup = setupOf(directivesIn('redis.conf', lines), { env: {}, hash: String, pathOf: () => '/data' });
  if ('complaints' in setup) throw new Error(setup.complaints.join('\n'));
  const settings = new Settings();
  const server = { port: 6379, connectionsMax: 100, closeIdleAfter: ignore, limitBulks: ignore };
  const coordination = { follow: ignore };
  const deps = { settings, server, limitStrings: ignore, coordination, live: {} };
  applySettings(setup, deps as unknown as Parameters<typeof applySettings>[1]); // Without a file it uses no more.
  return settings;
}

describe('min-replicas-to-write of a server that was started with it', () => {
  for (const name of ['min-replicas-to-write', 'min-slaves-to-write'])
    it(`is in force as ${name}, and can be lowered`, () => {
      const settings = startedWith(`${name} 2`);
      expect(settings.tuning.replicasToWrite).to.equal(2);
      const reply = settings.set([Buffer.from(name), Buffer.from('0')]);
      expect([reply, settings.tuning.replicasToWrite]).to.deep.equal([OK, 0]);
    });

  it('is shown, but not in force, with a lag of 0', () => {
    const settings = startedWith('min-replicas-to-write 2', 'min-slaves-max-lag 0');
    expect([settings.shownOf('min-replicas-to-write'), settings.tuning.replicasToWrite]).to.deep.equal([
      '2',
      0,
    ]);
  });
});

describe('min-replicas-to-write of a server that was started with --min-replicas', () => {
  for (const name of ['min-replicas-to-write', 'min-slaves-to-write'])
    it(`can be raised and put back as ${name}, but not lowered further`, () => {
      const settings = startedWith('min-replicas 2');
      const set = (value: string): Reply => settings.set([Buffer.from(name), Buffer.from(value)]);
      expect([set('2'), settings.tuning.replicasToWrite]).to.deep.equal([OK, 2]);
      expect(set('0'))
        .to.be.instanceOf(Failure)
        .with.property('text')
        .that.includes('the server was started with --min-replicas 2, and only a restart lowers that');
      expect(settings.tuning.replicasToWrite).to.equal(2);
      expect([set('1'), settings.tuning.replicasToWrite]).to.deep.equal([OK, 1]);
    });
});
