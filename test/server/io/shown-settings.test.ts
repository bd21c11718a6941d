/** What CONFIG makes of the settings with which `piazza-server` has started. */
import { expect } from 'chai';

import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import { Settings } from '../../../src/redis/session/config/settings.ts';
import { directivesIn } from '../../../src/server/config/directives.ts';
import { setupOf } from '../../../src/server/config/setup.ts';
import { applySettings } from '../../../src/server/io/shown-settings.ts';

const ignore = (): void => undefined;

function startedWith(line: string): Settings {
  const setup = setupOf(directivesIn('redis.conf', [line]), { env: {}, hash: String, pathOf: () => '/data' });
  if ('complaints' in setup) throw new Error(setup.complaints.join('\n'));
  const settings = new Settings();
  const server = { port: 6379, connectionsMax: 100, closeIdleAfter: ignore, limitBulks: ignore };
  const deps = { settings, server, limitStrings: ignore, coordination: { logFrom: ignore }, live: {} };
  applySettings(setup, deps as unknown as Parameters<typeof applySettings>[1]); // Without a file it uses no more.
  return settings;
}

describe('min-replicas-to-write of a server that was started with it', () => {
  for (const name of ['min-replicas-to-write', 'min-slaves-to-write'])
    it(`can be raised and put back as ${name}, but not lowered further`, () => {
      const settings = startedWith('min-replicas-to-write 1');
      const set = (value: string): Reply => settings.set([Buffer.from(name), Buffer.from(value)]);
      expect([set('2'), settings.tuning.replicasToWrite]).to.deep.equal([OK, 2]);
      expect(set('0'))
        .to.be.instanceOf(Failure)
        .with.property('text')
        .that.includes('the server was started with 1, and only a restart lowers that');
      expect(settings.tuning.replicasToWrite).to.equal(2);
      expect([set('1'), settings.tuning.replicasToWrite]).to.deep.equal([OK, 1]);
    });
});
