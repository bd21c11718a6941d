/** Seeded commands on lists, for the comparison with Redis. Elements are few, so that equal ones meet. */
import type { Args, Draw, Makers } from './random-commands.ts';

const args = (text: string): readonly Buffer[] => text.split(' ').map((arg) => Buffer.from(arg));

/** Only commands on lists name these. */
export const listKeys = args('l1 l2');

const texts = [...args('a b c dd 1 -7 007 9223372036854775807'), Buffer.alloc(0), Buffer.from([0, 255, 13])];
const numbers = args('0 1 2 3 -1 -2 -5 100 -100 x 9223372036854775807 -9223372036854775807');
const counts = args('0 1 1 2 3 100 -1 x 9223372036854775808');
const ends = args('LEFT RIGHT left Right LEFT RIGHT up');

/** `anyKey`: one that may hold anything. */
export function listMakers({ pick, chance, some }: Draw, anyKey: () => Buffer): Makers {
  const list = (): Buffer => (chance(90) ? pick(listKeys) : anyKey());
  const text = (): Buffer => pick(texts);
  const number = (): Buffer => pick(numbers);
  const pushed = (): Args => [list(), text(), ...some(() => [text()], 4)];
  const popped = (): Args => [list(), ...some(() => [pick(counts)], 1)];
  const option = (): Args => [
    pick(args('RANK rank COUNT count MAXLEN foo')),
    pick(chance(50) ? counts : numbers),
  ];
  return {
    lpush: pushed,
    rpush: pushed,
    lpushx: pushed,
    rpushx: pushed,
    lpop: popped,
    rpop: popped,
    lmpop: () => [
      pick(args('1 2 2 2 0 x 9')),
      list(),
      list(),
      pick(ends),
      ...some(() => [Buffer.from('COUNT'), pick(counts)], 2),
    ],
    lmove: () => [list(), list(), pick(ends), pick(ends)],
    rpoplpush: () => [list(), list()],
    llen: () => [list()],
    lindex: () => [list(), number()],
    lrange: () => [list(), number(), number()],
    ltrim: () => [list(), number(), number()],
    // Valkey looks only at the lower 32 bits of this index.
    lset: () => [list(), Buffer.from(pick(['0', '1', '2', '-1', '-3', '100', '-100', 'x'])), text()],
    linsert: () => [list(), pick(args('BEFORE after AFTER before near')), text(), text()],
    lrem: () => [list(), number(), text()],
    lpos: () => [list(), text(), ...some(option, 3)],
  };
}
