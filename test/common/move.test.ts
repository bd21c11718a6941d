/** The stages of a move, under steps that come in any order and any number of times. */
import { expect } from 'chai';

import { isUnderWay, type Move, moveAfter, type MoveChange, moveChangeIn } from '../../src/common/move.ts';
import { Failure } from '../../src/common/reply.ts';

const changeOf = (line: string): MoveChange => moveChangeIn(line.split(' ')) as MoveChange;

/** What is refused changes nothing. */
function after(...lines: readonly string[]): string {
  let move: Move | undefined;
  for (const line of lines) {
    const next = moveAfter(move, changeOf(line));
    if (typeof next !== 'string') move = next;
  }
  return `${move?.id} ${move?.stage}`;
}

describe('a move', () => {
  for (const [steps, result] of [
    ['BEGIN a|OPEN a|BEGIN a', 'a in'],
    ['BEGIN a|BEGIN b|FENCE b|OPEN b|END b|GIVEUP b', 'a checking'],
    ['BEGIN a|END a|ANEW b a', 'a checking'],
    ['BEGIN a|GIVEUP a', 'a given-up'],
    ['BEGIN a|OPEN a|KEEP a|END a|BEGIN a|OPEN a|GIVEUP a|ANEW b a', 'a ended'],
    ['BEGIN a|OPEN a|END a', 'a in'],
    ['BEGIN a|KEEP a|OPEN a|ANEW b a|KEEP b|KEEP a', 'b emptying'],
    ['BEGIN a|OPEN a|GIVEUP a|KEEP a', 'a giving-up'],
    ['FENCE a|KEEP a', 'a out'],
    ['BEGIN a|OPEN a|GIVEUP a|OPEN a|BEGIN a|ANEW b a', 'a giving-up'],
    ['BEGIN a|OPEN a|ANEW b a|END b|END a|OPEN a|GIVEUP a', 'b emptying'],
    ['BEGIN a|OPEN a|ANEW b a|OPEN b|ANEW b a', 'b in'],
    ['FENCE a|OPEN a|GIVEUP a|ANEW b a|BEGIN b', 'a out'],
    ['FENCE a|END a|FENCE a', 'a ended'],
    ['FENCE a|END a|FENCE b|END a', 'b out'],
  ] as const)
    it(`is ${result} after ${steps}`, () => expect(after(...steps.split('|'))).to.equal(result));

  it('is over when it has ended or was given up', () => {
    const stages = ['giving-up', 'given-up', 'out', 'ended'] as const;
    expect(stages.map((stage) => isUnderWay({ id: 'a', stage }))).to.eql([true, false, true, false]);
  });

  it('takes only known steps, with ids that are names', () => {
    for (const line of ['BEGIN', 'BEGIN a b', 'ANEW a', 'JUMP a', 'END a/b', `END ${'a'.repeat(65)}`])
      expect(changeOf(line), line).to.be.instanceOf(Failure);
  });
});
