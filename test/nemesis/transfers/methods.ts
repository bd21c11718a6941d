/**
 * The ways to attempt a transfer. An attempt does nothing unless the teller's counter is at the transfer's number, so it can
 * be repeated after an unknown outcome. Its answer is `MADE`, or else the counter that it found.
 */
import type { Heard } from '../history.ts';
import type { Transfer } from './books.ts';

export type Ask = (...command: readonly string[]) => Promise<Heard>;
type Method = (ask: Ask, transfer: Transfer) => Promise<Heard>;

export const MADE = 'made';

const SCRIPT = `
local count = tonumber(redis.call('GET', KEYS[1]) or 0)
if count ~= tonumber(ARGV[1]) then return count end
redis.call('DECRBY', ARGV[2], ARGV[4])
redis.call('INCRBY', ARGV[3], ARGV[4])
redis.call('INCR', KEYS[1])
return '${MADE}'`;

function byScript(ask: Ask, transfer: Transfer, declared: readonly string[]): Promise<Heard> {
  const { counter, number, from, to, amount } = transfer;
  return ask(
    'EVAL',
    SCRIPT,
    `${1 + declared.length}`,
    counter,
    ...declared,
    `${number}`,
    from,
    to,
    `${amount}`,
  );
}

async function byWatch(
  ask: Ask,
  { counter, number }: Transfer,
  watched: readonly string[],
  writesOf: (balances: readonly number[]) => readonly (readonly string[])[],
): Promise<Heard> {
  const read = await prepare(ask, [
    ['UNWATCH'],
    ['WATCH', counter, ...watched],
    ['MGET', counter, ...watched],
  ]);
  if (read.kind !== 'answer') return read;
  const [count, ...balances] = [read.answer].flat().map(Number);
  if (count !== number) return { kind: 'answer', answer: count };
  const queued = await prepare(ask, [['MULTI'], ...writesOf(balances), ['INCR', counter]]);
  if (queued.kind !== 'answer') return queued;
  const heard = await ask('EXEC');
  if (heard.kind !== 'answer') return heard;
  if (heard.answer === null) return { kind: 'refused', why: 'a watched key has changed' };
  return [heard.answer].flat().at(-1) === number + 1 ? { kind: 'answer', answer: MADE } : heard;
}

/** Returns the last reply. These commands write nothing, so any failure is a refusal of the transfer. */
async function prepare(ask: Ask, [first, ...rest]: readonly (readonly string[])[]): Promise<Heard> {
  const heard = await ask(...first);
  if (heard.kind !== 'answer') return { kind: 'refused', why: heard.why };
  return rest.length === 0 ? heard : prepare(ask, rest);
}

export const METHODS: Readonly<Record<string, Method>> = {
  // A missed change of a watched account would be overwritten.
  'WATCH and MSET': (ask, transfer) => {
    const { from, to, amount } = transfer;
    return byWatch(ask, transfer, [from, to], ([had, has]) => [
      ['MSET', from, `${had - amount}`, to, `${has + amount}`],
    ]);
  },
  // A part that ran twice would count twice.
  'WATCH and INCRBY': (ask, transfer) =>
    byWatch(ask, transfer, [], () => [
      ['DECRBY', transfer.from, `${transfer.amount}`],
      ['INCRBY', transfer.to, `${transfer.amount}`],
    ]),
  'a script': (ask, transfer) => byScript(ask, transfer, [transfer.from, transfer.to]),
  'a script with undeclared keys': (ask, transfer) => byScript(ask, transfer, []),
};
