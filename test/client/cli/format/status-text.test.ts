import { expect } from 'chai';

import { painter } from '../../../../src/client/cli/format/paint.ts';
import { statusLine, statusText } from '../../../../src/client/cli/format/status-text.ts';
import { status } from '../string-world.ts';

const plain = painter(false);

describe('the status page', () => {
  it('begins with the state and what it means', () => {
    expect(statusText(status, plain).split('\n')[0]).to.equal('healthy  every key has all its replicas');
    const lost = [{ partition: 17, slaves: ['s2', 's4'] }];
    const page = statusText({ ...status, state: 'unavailable', lost }, plain);
    expect(page)
      .to.match(/^unavailable {2}1 partition has no live, complete replica/)
      .and.contain('partition 17, held by s2, s4');
    expect(statusText({ ...status, state: 'healing', healing: { partitions: 3 } }, plain)).to.contain(
      '3 partitions',
    );
    expect(statusText({ ...status, state: 'healing', healing: { partitions: 3 } }, plain)).to.contain(
      'all data is available',
    );
    const damage = { why: 'a checksum', partitions: [0] };
    const slaves = status.slaves.map((slave) => ({ ...slave, sick: 'damaged' as const, damage }));
    expect(statusText({ ...status, slaves }, plain)).to.match(/^healthy +but the data of \w+ is DAMAGED/);
    expect(statusText({ ...status, slaves, state: 'degraded' }, plain)).to.contain('is sick, and returns');
    expect(statusText({ ...status, state: 'degraded' }, plain)).to.contain('start another slave');
  });

  it('says how many partitions answer nobody, once that is longer than a hand-over', () => {
    const healing = { ...status, state: 'healing', healing: { partitions: 12 } } as const;
    const page = (partitions: number, readOnly: number, sinceMs: number): string =>
      statusText({ ...healing, waiting: { partitions, readOnly, sinceMs } }, plain).split('\n')[0] ?? '';
    expect(page(12, 0, 340)).to.equal(
      'healing  12 of 256 partitions have been unavailable for up to 0.3 s; a failover is in progress',
    );
    expect(page(1, 8, 1_200)).to.contain(
      '1 of 256 partitions has been unavailable for up to 1.2 s, and 8 more are read-only;',
    );
    expect(page(0, 8, 340)).to.contain('8 of 256 partitions have been read-only for up to 0.3 s;');
    expect(page(12, 0, 30)).to.contain('all data is available');
    const waiting = { partitions: 12, readOnly: 3, sinceMs: 340 };
    expect(statusLine({ ...healing, waiting })).to.contain(' waiting=12 read-only=3 ');
  });

  it('has a line for each slave', () => {
    expect(statusText(status, plain)).to.match(
      /^s1 +alive +127\.0\.0\.1:7001 +4242 +128 \(50\.0%\) +1234 +128 +1199$/m,
    );
  });

  it('says of a slave that drains how much is left', () => {
    const slaves = status.slaves.map((slave) => ({ ...slave, state: 'draining' }) as const);
    expect(statusText({ ...status, slaves }, plain)).to.match(/1199 +256 partitions to move$/m);
  });

  it('names the zone of each machine, and says whether one may be lost', () => {
    const servers = [{ address: 'a:1', state: 'leads', zone: 'x' }] as const;
    const machines = [
      { address: 'a', servers, slaves: ['s1'] },
      { address: 'b', servers: [], slaves: ['s2'] },
    ];
    expect(statusText({ ...status, machines, zoneSafety: { isSafe: false, why: 'so' } }, plain))
      .to.match(/^MACHINE +ZONE +COORDINATION.*\na +x +leads.*\nb +- +- /m)
      .and.contain('\nnot safe to lose a zone: so\n');
  });

  it('tells zones when any slave has one', () => {
    expect(statusText(status, plain)).not.to.contain('ZONE');
    const slaves = status.slaves.map((slave) => (slave.id === 's1' ? { ...slave, zone: 'rack-1' } : slave));
    const page = statusText({ ...status, slaves }, plain);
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
      return statusText({ ...status, slaves, coordination: { pid: 1, uptimeMs: 0, version } }, plain);
    };
    expect(page('0.1.0', '0.1.0')).not.to.match(/VERSION|0\.1\.0/);
    expect(page('0.2.0', '0.1.0'))
      .to.contain('coordination server 1 (0.2.0) up')
      .and.match(/^SLAVE +VERSION +STATE/m)
      .and.match(/^s1 +0\.1\.0 +alive/m)
      .and.match(/^s2 +- +suspect/m);
  });

  it('says the same with colours as without', () => {
    const coloured = statusText(status, painter(true));
    expect(coloured).to.contain('\x1b[');
    expect(coloured.replaceAll(/\x1b\[[0-9;]*m/g, '')).to.equal(statusText(status, plain));
  });

  it('has a short form that changes when a slave does', () => {
    expect(statusLine(status)).to.equal(
      'healthy epoch=12 healing=0 s1=alive:128/1234+128/1199 s2=suspect:128/1199+128/1234',
    );
  });
});
