/** Seeded commands on sorted sets, for the comparison with Redis. */
type Args = readonly Buffer[];

interface Draw {
  pick<T>(from: readonly T[]): T;
  chance(percent: number): boolean;
  some(make: () => Args, most: number): Args;
}

const bytes = (...texts: readonly string[]): readonly Buffer[] => texts.map((text) => Buffer.from(text));
const args = (text: string): readonly Buffer[] => bytes(...text.split(' '));

/** Here all members have the same score: Redis promises a range of names only then. */
const [evenKey = Buffer.alloc(0), ...mixedKeys] = args('even z1 z2 z3');

/** Only commands on sorted sets name these. */
export const sortedSetKeys: readonly Buffer[] = [evenKey, ...mixedKeys];

const members = [...args('a b c d e f g aa B 10'), ...bytes('', '\xff\0', 'm'.repeat(70))];
/** Valkey, unlike Redis 7 and Piazza, refuses hexadecimal scores, and a blank before an end of a range. */
const scores = args('0 1 2 3 -1 1.5 0.1 0.2 1e3 inf -inf -0 .5 +2 9007199254740993 1e21 1e-7 1.7e308');
const badScores = [...args('x nan 1e400 1e-400 0x 1_0 1e'), ...bytes('', ' 1', '1 ')];
/** Valkey 9.1, unlike 9.2 and Piazza, reads an end without a number as 0. */
const scoreEnds = args('-inf +inf 0 1 2 (0 (1 (2 (inf -1 (-1 1e999 (0.1 0 inf -inf 3');
/** In an intersection, Valkey 9.1.0 does not take 0 times infinity for 0. */
const plainWeights = scores.filter((text) => !/^-?(0|inf)$/.test(`${text}`));
const badScoreEnds = [...args('x nan (x [1 ((1 -'), ...bytes('1 ')];
const nameEnds = args('- + [a (a [c (c [e (e [f - + - + [ (');
const badNameEnds = [...args('a -- +x 1'), ...bytes('')];
const ranks = args('0 1 2 -1 -2 5 -5 100 -100 9223372036854775807 -9223372036854775808');
const badRanks = args('x 1.5 (1 9223372036854775808');

/** `anyKey`: one that may hold anything. */
export function sortedSetMakers(
  { pick, chance, some }: Draw,
  anyKey: () => Buffer,
): Readonly<Record<string, () => Args>> {
  const mostly = (good: readonly Buffer[], bad: readonly Buffer[]): Buffer => pick(chance(96) ? good : bad);
  const arg = (text: string): Buffer => Buffer.from(text);
  const key = (): Buffer => (chance(80) ? pick(mixedKeys) : anyKey());
  const member = (): Buffer => pick(members);
  const score = (): Buffer => mostly(scores, badScores);
  const pair = (): Args => [score(), member()];
  const rank = (): Buffer => mostly(ranks, badRanks);
  const scoreEnd = (): Buffer => mostly(scoreEnds, badScoreEnds);
  const nameEnd = (): Buffer => mostly(nameEnds, badNameEnds);
  const byRank = (): Args => [key(), rank(), rank()];
  const byScore = (): Args => [key(), scoreEnd(), scoreEnd()];
  const byName = (): Args => [evenKey, nameEnd(), nameEnd()];
  // From a negative offset Valkey takes nothing of a small sorted set, but something of a large one.
  const offsets = ranks.filter((text) => !text.includes('-'));
  const limit = (): Args => (chance(40) ? [arg('LIMIT'), mostly(offsets, badRanks), rank()] : []);
  const withScores = (): Args => (chance(50) ? [pick(args('WITHSCORES withscores'))] : []);
  const oddOption = (): Args => (chance(5) ? [pick(args('REV BYSCORE foo LIMIT WITHSCORES'))] : []);
  const ranged = (): Args =>
    pick([
      () => [...byRank(), ...some(() => args('REV'), 1)],
      () => [...byScore(), ...args('BYSCORE'), ...some(() => args('rev'), 1), ...limit()],
      () => [...byName(), ...args('ByLex'), ...some(() => args('REV'), 1), ...limit()],
    ])();
  const keys = (): Args => {
    const named = [key(), ...some(() => [chance(20) ? evenKey : key()], 2)];
    return [arg(chance(97) ? `${named.length}` : pick(['0', '-1', 'x', '5'])), ...named];
  };
  const aggregated = (count: number, weight: () => Buffer): Args => [
    ...(chance(40) ? [arg('WEIGHTS'), ...Array.from({ length: count }, weight)] : []),
    ...(chance(40) ? [arg('AGGREGATE'), pick(args('SUM min Max MAX foo'))] : []),
  ];
  const weighed = (weight = score): Args => {
    const named = keys();
    return [...named, ...aggregated(named.length - 1, weight), ...oddOption()];
  };
  const intersected = (): Args => weighed(() => mostly(plainWeights, badScores));
  const popped = (): Args => [key(), ...some(() => [mostly(args('0 1 2 100'), args('-1 x'))], 1)];
  const added = (): Args => [
    key(),
    ...(chance(40) ? some(() => [pick(args('NX XX GT LT CH INCR xx ch incr'))], 3) : []),
    ...pair(),
    ...(chance(60) ? some(pair, 4) : []),
    ...(chance(3) ? [score()] : []),
  ];
  return {
    zadd: () => (chance(25) ? [evenKey, ...args('0'), member(), ...args('0'), member()] : added()),
    zincrby: () => [key(), ...pair()],
    zrem: () => [chance(20) ? evenKey : key(), member(), ...some(() => [member()], 2)],
    zcard: () => [key()],
    zcount: byScore,
    zlexcount: byName,
    zscore: () => [key(), member()],
    zmscore: () => [key(), member(), ...some(() => [member()], 3)],
    zrank: () => [key(), member(), ...(chance(40) ? args('WITHSCORE') : [])],
    zrevrank: () => [key(), member(), ...(chance(40) ? args('withscore') : [])],
    zrange: () => [...ranged(), ...withScores(), ...oddOption()],
    zrangestore: () => [key(), ...ranged(), ...oddOption()],
    zrevrange: () => [...byRank(), ...withScores(), ...oddOption()],
    zrangebyscore: () => [...byScore(), ...withScores(), ...limit(), ...oddOption()],
    zrevrangebyscore: () => [...byScore(), ...limit(), ...withScores(), ...oddOption()],
    zrangebylex: () => [...byName(), ...limit(), ...oddOption()],
    zrevrangebylex: () => [...byName(), ...limit(), ...oddOption()],
    zremrangebyrank: byRank,
    zremrangebyscore: byScore,
    zremrangebylex: byName,
    zpopmin: popped,
    zpopmax: popped,
    zmpop: () => [
      ...keys(),
      pick(args('MIN max MAX foo')),
      ...(chance(50) ? [arg('COUNT'), mostly(args('1 2 100'), args('0 -1 x'))] : []),
      ...oddOption(),
    ],
    // All members or none: others are left to chance.
    zrandmember: () => [key(), pick(args('100 0 x -9223372036854775808')), ...withScores(), ...oddOption()],
    zscan: () => [key(), ...args('0'), ...(chance(50) ? args('MATCH [a-e]* NOSCORES') : args('COUNT 1000'))],
    zunion: () => [...weighed(), ...withScores()],
    zunionstore: () => [key(), ...weighed()],
    zinter: () => [...intersected(), ...withScores()],
    zinterstore: () => [key(), ...intersected()],
    zintercard: () => [
      ...keys(),
      ...(chance(50) ? [arg('LIMIT'), mostly(args('0 1 2 100'), args('-1 x'))] : []),
      ...oddOption(),
    ],
    zdiff: () => [...keys(), ...withScores(), ...oddOption()],
    zdiffstore: () => [key(), ...keys(), ...oddOption()],
  };
}
