import { expect } from 'chai';

import type { Answer } from './history.ts';
import { judgeStreams } from './streams.ts';

/** Without a reply, the outcome is not known. */
type Step = readonly [command: string, reply?: Answer];

/** Entry n has the id n-0 and the value vn. */
const entries = (numbers: readonly number[]): Answer => numbers.map((n) => [`${n}-0`, ['v', `v${n}`]]);
const found = (numbers: readonly number[]): Answer =>
  numbers.length === 0 ? null : [['stream0', entries(numbers)]];
const add = (n: number, id = `${n}-0`): Step => [`XADD stream0 * v v${n}`, id];
const read = (from: string, ...numbers: number[]): Step => [
  `XREAD COUNT 2 STREAMS stream0 ${from}`,
  found(numbers),
];
const take = (...numbers: number[]): Step => [
  'XREADGROUP GROUP acked c COUNT 1 STREAMS stream0 >',
  found(numbers),
];
const pending = (...numbers: number[]): Step => [
  'XPENDING stream0 acked - + 9',
  numbers.map((n) => [`${n}-0`, 'c', 0, 1]),
];
const unknown = ([command]: Step): Step => [command];
const ACK: Step = ['XACK stream0 acked 1-0', 1];

/** Of these steps, one after the other, behind three entries. */
function verdictOn(steps: readonly Step[]): string {
  const history = [add(1), add(2), add(3), ...steps].map(([command, reply], id) => ({
    id,
    client: 'c',
    command: command.split(' '),
    began: id,
    ended: reply === undefined ? Infinity : id + 0.5,
    reply,
  }));
  return judgeStreams(history)[0]?.why ?? 'possible';
}

const CASES: readonly (readonly [string, readonly Step[], string])[] = [
  ['a reader that goes on by id', [read('0-0', 1, 2), read('2-0', 3), read('3-0')], 'possible'],
  ['an id that does not rise', [add(4, '2-1')], 'it has the id 2-1, although 3-0 was there'],
  ['an id that is given again', [add(4, '3-0')], 'two entries have the id 3-0'],
  ['a write that is done twice', [add(4, '5-0'), read('3-0', 4)], 'one XADD has added both 5-0 and 4-0'],
  ['an entry that was refused', [read('3-0', 4)], 'nobody has added 4-0'],
  ['an entry of unknown outcome', [unknown(add(4)), read('3-0'), read('3-0', 4)], 'possible'],
  ['a gap', [read('0-0', 1, 3)], 'its entries have a gap, or are out of order'],
  ['a first entry left out', [read('0-0', 2, 3)], '1-0 is left out'],
  ['the same after a trim', [['XTRIM stream0 MINID 2-0'], read('0-0', 2, 3)], 'possible'],
  ['an entry that is read again', [read('2-0', 2, 3)], 'an entry comes twice'],
  ['a last entry that is lost', [read('2-0')], '3-0 is missing'],
  ['the same after a forfeit', [['FORFEIT stream0', 'OK'], read('2-0')], 'possible'],
  ['an old entry for $', [read('$', 3)], '3-0 is not new'],
  ['a consumer at work', [take(1), take(2), ACK, pending(2)], 'possible'],
  ['two deliveries', [take(1), take(1)], '1-0 is delivered twice'],
  ['no delivery', [take(1), take(3)], '2-0 has reached no consumer'],
  ['a delivery of unknown outcome', [take(1), unknown(take()), take(3)], 'possible'],
  [
    'that delivery, not pending',
    [unknown(take()), take(2), pending(2)],
    '1-0 is neither pending nor acknowledged',
  ],
  ['a lost XACK', [take(1), ACK, pending(1)], '1-0 was acknowledged, and is pending again'],
];

describe('the judge of streams', () => {
  for (const [name, steps, verdict] of CASES)
    it(`says of ${name}: ${verdict}`, () => expect(verdictOn(steps)).to.equal(verdict));
});
