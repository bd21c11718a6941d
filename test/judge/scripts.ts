/**
 * Scripts that do more than one thing, each with what it means as a whole. Of any other text the judge knows nothing.
 *
 * Whoever sees half of what one did, or anything of one that an error has ended, sees what no order explains.
 */
import { count, integerOf, NOT_A_NUMBER } from './counters.ts';
import { type Given, listed, one, type Told } from './meaning.ts';

export const scripts = {
  /** Deletes a lock, for its holder only. */
  release: "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('DEL', KEYS[1])",
  /** Counts up to a limit; nil: it is reached. */
  count: `if tonumber(redis.call('GET', KEYS[1]) or 0) >= tonumber(ARGV[1]) then return nil end
return redis.call('INCR', KEYS[1])`,
  /** Moves an amount from one key to another: their sum stays. */
  move: "return {redis.call('DECRBY', KEYS[1], ARGV[1]), redis.call('INCRBY', KEYS[2], ARGV[1])}",
  /** Fails when it has written already. */
  fail: "redis.call('SET', KEYS[1], ARGV[1]) return redis.call('INCR', KEYS[1])",
} as const;

const meanings: Readonly<Record<string, (given: Given) => Told | undefined>> = {
  [scripts.release]: released,
  [scripts.count]: counted,
  [scripts.move]: shifted,
  [scripts.fail]: (given) => ({
    ...one(given, (before) => ({ reply: NOT_A_NUMBER, after: before })),
    isDeaf: true,
    isSilent: true,
  }),
};

/** `EVAL text number key … argument …` */
export function evaluated(given: Given): Told | undefined {
  const [text = '', , ...args] = given.args;
  return meanings[text]?.({ ...given, args });
}

function released(given: Given): Told {
  const { operation, cells, args } = given;
  const [lock = '', holder] = args;
  const { reply } = operation;
  return {
    ...one(given, (before) =>
      before.value === holder ? { reply: 1, after: cells.absent } : { reply: 0, after: before },
    ),
    isSilent: reply === 0,
    demands: reply === 1 ? [[lock, holder]] : [],
    yields: reply === 0 ? [] : [[lock, undefined]],
  };
}

function counted(given: Given): Told | undefined {
  const limit = integerOf(given.args[1]);
  const counting = count(given, 1);
  const [part] = counting?.parts ?? [];
  if (limit === undefined || counting === undefined || part === undefined) return undefined;
  const isFull = (value: string | undefined): boolean => (integerOf(value) ?? 0) >= limit;
  const counter = one(given, (before) =>
    isFull(before.value) ? { reply: null, after: before } : part.run(before),
  );
  return given.operation.reply === null ? { ...counter, isSilent: true } : { ...counting, ...counter };
}

function shifted(given: Given): Told | undefined {
  const { args, operation } = given;
  const [from = '', to = '', text] = args;
  const amount = integerOf(text);
  if (amount === undefined) return undefined;
  const both = [from, to].flatMap((key, index) => {
    const reply = listed(given, index);
    return (
      count({ ...given, args: [key], operation: { ...operation, reply } }, index === 0 ? -amount : amount) ??
      []
    );
  });
  return {
    parts: both.flatMap(({ parts }) => parts),
    joined: 'list',
    demands: both.flatMap(({ demands }) => demands ?? []),
    yields: both.flatMap(({ yields }) => yields ?? []),
    isWild: operation.reply === undefined,
  };
}
