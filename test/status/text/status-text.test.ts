import { expect } from 'chai';

import { painter } from '../../../src/cli/format/paint.ts';
import { diagnose } from '../../../src/status/diagnosis/diagnosis.ts';
import type { Status } from '../../../src/common/message/admin.ts';
import { unpainted } from '../../../src/status/text/paint.ts';
import { statusLine, statusText } from '../../../src/status/text/status-text.ts';
import { status as unreported } from '../../cli/string-world.ts';
import { DOWN, NOW, statusOf } from '../diagnosis/scenes.ts';
import { namedSlave, partsOf, phrase, ringText, variants } from '../../../src/common/text/phrase.ts';

const status = { ...unreported, slaves: unreported.slaves.map((slave) => ({ ...slave, commands: 1 })) };

const pageOf = (one: Status, paint = unpainted): string =>
  statusText(one, diagnose({ status: one, events: [], now: NOW, timeOfDay: String }), paint);

describe('the status page', () => {
  it('begins with what clients notice, the cause, and what to do', () => {
    expect(pageOf(status).split('\n')[0]).to.equal('healthy  every key has all its replicas');
    const lost = [{ partition: 17, slaves: ['s2', 's4'] }];
    expect(pageOf({ ...status, state: 'unavailable', lost }))
      .to.match(
        /^unavailable {2}.* CLUSTERDOWN in 1 of 256 partitions\nerror .*no live slave.*\n +→ start .*s2, s4/,
      )
      .and.contain('partition 17, held by s2, s4');
  });

  it('has one table for one Redis, and one name for each machine', () => {
    const why = phrase`${namedSlave('c-6379')} is suspect${variants(' (down: coordination server b:16379)', '')}`;
    const safety = { isSafe: false, why: ringText(why), parts: partsOf(why) };
    expect(pageOf(statusOf({ b: DOWN, status: { safety } })))
      .to.match(/^a:6379 +master +5 +3 .* leader\nb:6379 +down +- +- +- +- +-\nc:6379 +replica +5 /m)
      .and.contain('\nnot safe to lose a machine: c:6379 is suspect\n')
      .and.not.match(/-6379|16379|slave|partition/i);
  });

  it('has no roles and no keys without a quorum', () => {
    const journal = { keepers: [], away: 2, critical: [], trouble: 'no quorum' };
    expect(pageOf(statusOf({ b: DOWN, c: DOWN, status: { journal } })))
      .to.match(/^a:6379 +unknown +- /m)
      .and.not.contain('safe to lose');
  });

  it('has no keys of a slave that has not reported', () => {
    expect(pageOf(unreported)).to.match(/^s1 .*\(50\.0%\) +- +128 +- +-$/m);
  });

  it('has a line for each slave', () => {
    expect(pageOf(status)).to.match(
      /^s1 +alive +127\.0\.0\.1:7001 +4242 +128 \(50\.0%\) +1234 +128 +1199 +-$/m,
    );
  });

  it('says of a slave that drains how much is left', () => {
    const slaves = status.slaves.map((slave) => ({ ...slave, state: 'draining' }) as const);
    expect(pageOf({ ...status, slaves })).to.match(/1199 +- +256 partitions to move$/m);
  });

  it('names the zone of each machine, and says whether one may be lost', () => {
    const servers = [{ address: 'a:1', state: 'leads', zone: 'x' }] as const;
    const machines = [
      { address: 'a', servers, slaves: ['s1'] },
      { address: 'b', servers: [], slaves: ['s2'] },
    ];
    expect(pageOf({ ...status, machines, zoneSafety: { isSafe: false, why: 'so' } }))
      .to.match(/^MACHINE +ZONE +COORDINATION.*\na +x +leads.*\nb +- +- /m)
      .and.contain('\nnot safe to lose a zone: so\n');
  });

  it('tells zones when any slave has one', () => {
    expect(pageOf(status)).not.to.contain('ZONE');
    const slaves = status.slaves.map((slave) => (slave.id === 's1' ? { ...slave, zone: 'rack-1' } : slave));
    const page = pageOf({ ...status, slaves });
    expect(page).to.match(/^SLAVE +ZONE +STATE/m);
    expect(page)
      .to.match(/^s1 +rack-1 +alive/m)
      .and.match(/^s2 +- +suspect/m);
  });

  it('tells versions as soon as there are two, the one of the coordination server included', () => {
    const page = (...versions: readonly string[]): string => {
      const [version = '', ...others] = versions;
      const slaves = status.slaves.map((slave, at) => ({
        ...slave,
        ...(others[at] && { version: others[at] }),
      }));
      return pageOf({ ...status, slaves, coordination: { pid: 1, uptimeMs: 0, version } });
    };
    expect(page('0.1.0', '0.1.0')).to.contain('all servers run Piazza 0.1.0').and.not.contain('VERSION');
    expect(page('0.2.0', '0.1.0'))
      .to.contain('coordination server (pid 1, 0.2.0) up')
      .and.match(/^SLAVE +VERSION +STATE/m)
      .and.match(/^s1 +0\.1\.0 +alive/m)
      .and.match(/^s2 +- +suspect/m);
  });

  it('says the same with colours as without', () => {
    const coloured = pageOf(status, painter(true));
    expect(coloured).to.contain('\x1b[');
    expect(coloured.replaceAll(/\x1b\[[0-9;]*m/g, '')).to.equal(pageOf(status));
  });

  it('has a short form that changes when a slave does', () => {
    expect(statusLine(status)).to.equal(
      'healthy epoch=12 healing=0 s1=alive:128/1234+128/1199 s2=suspect:128/1199+128/1234',
    );
    const waiting = { partitions: 12, readOnly: 3, sinceMs: 340 };
    expect(statusLine({ ...status, waiting })).to.contain(' waiting=12 read-only=3 ');
  });
});
