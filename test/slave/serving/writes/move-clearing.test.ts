/** Emptying a partition for a move. */
import { expect } from 'chai';

import { MovingDispatcher } from '../../../support/fakes/moving-dispatcher.ts';

const CLEAR = 'PIAZZA MOVE CLEAR m 0';

describe('PIAZZA MOVE CLEAR', () => {
  it('deletes all keys of all databases in bounded steps, also expired ones', () => {
    const dispatcher = new MovingDispatcher().at('in');
    dispatcher.apply(...Array.from({ length: 5_000 }, (_, index) => `${index % 3} SET ${index} v PXAT 5`));
    dispatcher.bench.fill();
    dispatcher.apply('15 HSETEX h PXAT 5 FIELDS 1 f 1').at('giving-up');
    expect(dispatcher.say(CLEAR, CLEAR, CLEAR)).to.eql([':4096', ':905', ':0']);
    expect(dispatcher.at('given-up').rest().records).to.equal(0);
  });

  it('deletes nothing at any other stage, or for another move', () => {
    const dispatcher = new MovingDispatcher();
    dispatcher.say('SET a 1');
    for (const stage of ['checking', 'in', 'out', 'ended'] as const)
      expect(dispatcher.at(stage).say(CLEAR)[0]).to.include('ERR');
    expect(dispatcher.at('emptying', 'other').say(CLEAR)[0]).to.include('another move');
    expect(dispatcher.records).to.equal(1);
  });
});
