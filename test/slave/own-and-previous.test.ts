/** Which of a slave's replicas are in its tables `own` and `previous`. */
import { expect } from 'chai';

import { ownOf, previousOf } from '../../src/slave/own-and-previous.ts';
import { cluster, configuration, exchange, K1, P, type SlaveBench } from '../support/fakes/slave-bench.ts';

const partitionsOf = ({ state }: SlaveBench): object => ({
  own: ownOf(state).map(({ partition }) => partition),
  previous: previousOf(state).map(({ partition }) => partition),
});

describe('the tables own and previous', () => {
  it('have a partition at its owner and at its follower, and at no other slave', () => {
    expect(cluster(configuration(3, 'ab')).map(partitionsOf)).to.deep.equal([
      { own: [P], previous: [] },
      { own: [], previous: [P] },
      { own: [], previous: [] },
    ]);
  });

  it('pass a partition from previous to own in a promotion, which moves no data', () => {
    const [a, b] = cluster(configuration(3, 'ab'), {}, 'ab');
    a.ask(`SET ${K1} v`);
    exchange([a, b]);
    const [{ table }] = previousOf(b.state);
    b.fence(4);
    b.persist();
    b.announce(configuration(4, 'b'));
    exchange([b]);
    expect(partitionsOf(b)).to.deep.equal({ own: [P], previous: [] });
    expect(ownOf(b.state)[0].table).to.equal(table);
    expect(b.run(`GET ${K1}`)).to.equal('v');
  });

  it('lose a partition that the slave has left', () => {
    const [, b] = cluster(configuration(3, 'ab'), {}, 'ab');
    b.announce(configuration(4, 'a'));
    b.persist();
    expect(partitionsOf(b)).to.deep.equal({ own: [], previous: [] });
  });
});
