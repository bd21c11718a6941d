import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import { quietWorld, get, k0, k1, k2, k3, set, viewOf, wanted } from '../../support/fakes/gateway-world.ts';

describe('a command in parts', () => {
  it('puts values back in the order of their keys', () => {
    const world = quietWorld();
    world.commands(1, wanted('MGET', k0, k1, k2, k0));
    world.replies('s2', '*1\r\n$-1');
    world.replies('s1', '*2\r\n$1\r\na\r\n$0\r\n', '*1\r\n$2\r\ncc');
    expect(world.answers.get(10)).to.equal('["a","nil","cc",""]');
  });

  it('is refused as soon as its values are too large together, and answered once', () => {
    const world = quietWorld();
    world.commands(1, wanted('MGET', k0, k1, k2));
    const half = Buffer.alloc(300 << 20);
    half.write(`*1\r\n$${half.length - 18}\r\n`);
    world.feed({ kind: 'replies', slave: slaveId('s1'), replies: [half, half], now: world.now });
    expect(world.answers.get(10)).to.match(/LIMIT a reply has at most 512 MiB/);
    world.answers.clear();
    world.replies('s2', '*1\r\n$-1');
    expect(world.answers.size).to.equal(0);
  });

  it('adds numbers up', () => {
    const world = quietWorld();
    world.commands(1, wanted('EXISTS', k0, k1, k3));
    world.replies('s1', ':1');
    world.replies('s2', ':0', ':1');
    expect(world.answers.get(10)).to.equal('2');
  });

  it("keeps its place among its own client's commands", () => {
    const world = quietWorld();
    world.commands(1, set(11, 0), wanted('EXISTS', k0, k1), get(12, 0));
    expect(world.sentTo('s1')).to.deep.equal(['set11', `EXISTS ${k0}`, 'get12']);
  });

  it('fails with the error of a part', () => {
    const world = quietWorld();
    world.commands(1, wanted('EXISTS', k0, k1));
    world.replies('s1', ':1');
    world.replies('s2', '-NOSPACE why ever');
    expect(world.answers.get(10)).to.equal('-NOSPACE why ever');
  });

  it('sends no part when one of its partitions is lost', () => {
    const world = quietWorld();
    world.view(viewOf(['s1', 's2', 's1', 's2']), 1);
    world.commands(1, wanted('EXISTS', k0, k1));
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 1 is lost/);
    expect(world.sentTo('s1')).to.deep.equal([]);
  });

  it('sends a refused part again, and only that', () => {
    const world = quietWorld();
    world.commands(1, wanted('EXISTS', k0, k1));
    world.replies('s1', ':1');
    world.replies('s2', '-TRYAGAIN moving');
    world.sentTo('s1');
    world.sentTo('s2');
    world.pass(10);
    expect([world.sentTo('s1'), world.sentTo('s2')]).to.deep.equal([[], ['resume 1', `EXISTS ${k1}`]]);
    world.replies('s2', '+OK', ':1');
    expect(world.answers.get(10)).to.equal('2');
  });

  it('does not trust a reply of another form', () => {
    const world = quietWorld();
    world.commands(1, wanted('MGET', k0, k1), { ...wanted('EXISTS', k0, k1), request: 11 });
    world.replies('s1', '*2\r\n$1\r\na\r\n$1\r\nb', '+what');
    world.replies('s2', '*1\r\n$1\r\nb', ':0');
    expect(world.answers.get(10)).to.match(/^-ERR a slave sent an invalid reply/);
    expect(world.answers.get(11)).to.match(/^-ERR a slave sent an invalid reply/);
  });
});
