import { expect } from 'chai';
import fc from 'fast-check';

import { partition } from '../../../src/common/ids.ts';
import { Failure } from '../../../src/common/reply.ts';
import { routeScan, routeSnapshot, type Routed } from '../../../src/gateway/routing.ts';
import { decodeCursor, encodeCursor } from '../../../src/gateway/scatter-gather/scan.ts';
import { quietWorld, settings, viewOf } from '../../support/fakes/gateway-world.ts';

const PARTITIONS = settings.partitions;

describe('a part of a backup (PIAZZA SNAPSHOT)', () => {
  const args = (line: string): readonly Buffer[] => line.split(' ').map((arg) => Buffer.from(arg));
  const read = (line: string): Routed => {
    const found = routeSnapshot(10, args(line), PARTITIONS);
    if (found instanceof Failure) throw new Error(found.text);
    return found;
  };

  it('goes to the owner as it came, beside the commands of clients, and so does its reply', () => {
    const world = quietWorld();
    world.open('s1 large');
    world.commands(1, read('PIAZZA SNAPSHOT READ 2 name 9000'));
    expect([world.sentTo('s1'), world.sentTo('s1 large')]).to.deep.equal([
      [],
      ['PIAZZA SNAPSHOT READ 2 name 9000'],
    ]);
    world.replies('s1 large', '+WAIT');
    expect(world.answers.get(10)).to.equal('+WAIT');
  });

  it('goes to the slave that has its snapshot after a handover, and to the owner if that slave is gone', () => {
    const world = quietWorld();
    world.open('s1 large');
    world.commands(1, read('PIAZZA SNAPSHOT READ 2 name@s2 9000'));
    world.replies('s1 large', '+GONE');
    world.open('s2 large');
    world.commands(1, read('PIAZZA SNAPSHOT READ 2 name@s2 9000'));
    expect([world.sentTo('s1 large').length, world.sentTo('s2 large').length]).to.deep.equal([1, 1]);
  });

  it('fails if its partition is lost, or its owner cannot be reached', () => {
    const world = quietWorld();
    world.commands(1, read('PIAZZA SNAPSHOT READ 2 name 9000'));
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN the owner of partition 2 cannot be reached/);
    world.answers.clear();
    world.open('s1 large');
    world.view(viewOf(['s1', 's2', 's1', 's2']), 0);
    world.commands(1, read('PIAZZA SNAPSHOT READ 0 name 0'));
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 0 is lost/);
    world.answers.clear();
    world.commands(1, read('PIAZZA SNAPSHOT READ 2 name 9000'));
    expect(world.sentTo('s1 large')).to.have.length(1);
  });

  it('is refused if it names no partition', () => {
    for (const line of ['', ' READ', ' READ x name', ' OPEN 4 backup'])
      expect(routeSnapshot(1, args(`PIAZZA SNAPSHOT${line}`), PARTITIONS), line).to.be.instanceOf(Failure);
  });
});

describe('a walk over the ring (PIAZZA SCAN)', () => {
  const page = (cursor: string): Routed => {
    const found = routeScan(10, [cursor, '5'], PARTITIONS);
    if (found instanceof Failure) throw new Error(found.text);
    return found;
  };
  const items = '*3\r\n$1\r\nk\r\n$1\r\nv\r\n:0';

  it('begins with the first partition, and goes on behind the last key', () => {
    const world = quietWorld();
    world.commands(1, page('0'));
    expect(world.sentTo('s1')).to.deep.equal(['PIAZZA SCANPART 0  5']);
    world.replies('s1', `*2\r\n$4\r\nazA=\r\n${items}`);
    expect(world.answers.get(10)).to.equal(`*2\r\n$6\r\n0:azA=\r\n${items}`);
  });

  it('goes from partition to partition, and ends with 0', () => {
    const world = quietWorld();
    world.commands(1, page('2:azA='));
    expect(world.sentTo('s1')).to.deep.equal(['PIAZZA SCANPART 2 azA= 5']);
    world.replies('s1', '*2\r\n$0\r\n\r\n*0');
    expect(world.answers.get(10)).to.equal('*2\r\n$2\r\n3:\r\n*0');
    world.commands(1, { ...page('3:'), request: 11 });
    world.replies('s2', '*2\r\n$0\r\n\r\n*0');
    expect(world.answers.get(11)).to.equal('*2\r\n$1\r\n0\r\n*0');
  });

  it('minds any lost partition, also one that it has passed', () => {
    const world = quietWorld();
    world.view(viewOf(['s1', 's2', 's1', 's2']), 0);
    world.commands(1, page('2:'));
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 0 is lost/);
  });

  it('refuses cursors and counts that are none', () => {
    for (const cursor of ['', '1', '-1:', '4:', '0:?', '99999999:', 'x:']) {
      expect(routeScan(1, [cursor, '5'], PARTITIONS), cursor).to.be.instanceOf(Failure);
    }
    for (const count of ['', '0', '-1', 'x', '1.5']) {
      expect(routeScan(1, ['0', count], PARTITIONS), count).to.be.instanceOf(Failure);
    }
  });

  it('reads back every cursor that it wrote', () => {
    fc.assert(
      fc.property(fc.nat(PARTITIONS - 1), fc.uint8Array({ maxLength: 1024 }), (place, after) => {
        const cursor = { partition: partition(place), after: Buffer.from(after).toString('base64') };
        expect(decodeCursor(encodeCursor(cursor, PARTITIONS), PARTITIONS)).to.deep.equal(cursor);
      }),
    );
  });
});
