/** A real server as the judge of replies, and the few ways in which Piazza's may differ from its own. */
import { expect } from 'chai';

import type { Prng } from '../../../src/common/util/prng.ts';
import { type RandomCommands, randomCommands } from '../../redis/datatypes/random-commands.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';
import { connected, startServer } from '../../support/processes/real-redis.ts';
import { sortedReply } from '../../support/unordered.ts';

const CLOCK_TOLERANCE_MS = 3_000;
const FIRST_ABSOLUTE_MS = 4_102_444_800_000;

export interface Redis {
  readonly connection: RedisConnection;
  stop(): void;
}

export async function startOracle(program: string): Promise<Redis> {
  const redis = await startServer(program, '--maxmemory', '0');
  const connection = new RedisConnection(await connected(redis.port));
  return {
    connection,
    stop: () => {
      connection.close();
      redis.stop();
    },
  };
}

const shown = (args: readonly Buffer[]): string =>
  args.map((arg) => JSON.stringify(arg.toString('latin1'))).join(' ');

const UNIT_MS: Readonly<Record<string, number>> = { ttl: 1000, expiretime: 1000, pttl: 1, pexpiretime: 1 };

function saysTheSame(args: readonly Buffer[], theirs: string, mine: string): boolean {
  // Piazza calls itself Redis.
  if (theirs === mine.replace(' Redis command ', ' command ')) return true;
  const isNamesOnly = args.some((arg) => /^no(values|scores)$/i.test(arg.toString()));
  const form = isNamesOnly ? 'hkeys' : `${args[0]}`.toLowerCase();
  return settled(form, theirs) === settled(form, mine);
}

/** What Redis said, or, where the two may differ and differ by no more than they may, what Piazza did. */
function comparable(args: readonly Buffer[], theirs: string, mine: string): string {
  const arg = args[0]?.toString().toLowerCase() ?? '';
  if (['hrandfield', 'srandmember', 'zrandmember'].includes(arg) && args.length === 2)
    return theirs.slice(0, 1) === mine.slice(0, 1) ? mine : theirs;
  if (saysTheSame(args, theirs, mine)) return mine;
  const unitMs = UNIT_MS[arg];
  if (unitMs === undefined) return theirs;
  return isNear(msOf(theirs, unitMs), msOf(mine, unitMs), arg.endsWith('expiretime')) ? mine : theirs;
}

const settled = (arg: string, wire: string): string =>
  sortedReply(
    arg,
    arg.startsWith('z') ? withPlainScores(wire, arg === 'zscan' ? ANY_SCORE : LONG_SCORE) : withoutLags(wire),
  );

/** Valkey 9.1.0 counts trimmed entries in a group's lag. `stream-oracle.test.ts` compares lags with those of Redis 8. */
const withoutLags = (wire: string): string => wire.replaceAll(/(?<=\$3\r\nlag\r\n).*/g, '_');

/** Valkey keeps the sign of a zero in large sorted sets, and Piazza in none. One score in a thousand has a digit too many there. */
const LONG_SCORE = /(,|\$\d+\r\n)(-0|-?[\d.]{16,}(?:e[-+]\d+)?)(?=\r)/g;
/** Its ZSCAN writes those of large sorted sets with 17 digits. */
const ANY_SCORE = /(\$\d+\r\n)(-?[\d.]+(?:e[-+]\d+)?)(?=\r)/g;

const withPlainScores = (wire: string, scores: RegExp): string =>
  wire.replace(scores, (_, sign, score) => {
    const text = `${Number(score)}`;
    return sign === ',' ? `,${text}` : `$${text.length}\r\n${text}`;
  });

/** An integer reply in milliseconds; not a number for any other. */
const msOf = (reply: string, unitMs: number): number =>
  reply.startsWith(':') ? Number(reply.slice(1)) * unitMs : NaN;

function isNear(theirMs: number, myMs: number, absolute: boolean): boolean {
  // Through a script, the greatest time overflows in Valkey.
  if (Math.min(Math.abs(theirMs), myMs) >= Number.MAX_SAFE_INTEGER / 2) return true;
  // Only what was counted from now is uncertain; it lies before all absolute times that are given.
  if (absolute && theirMs >= FIRST_ABSOLUTE_MS) return false;
  return Math.min(theirMs, myMs) > 0 && Math.abs(theirMs - myMs) <= CLOCK_TOLERANCE_MS;
}

export const command = (...args: readonly string[]): readonly Buffer[] => args.map((arg) => Buffer.from(arg));

/**
 * After a number that was out of range, Redis says the same of those that SORT reads, until another command has read one. So it
 * is asked for that before.
 */
const READ_ANOTHER = command('HINCRBYFLOAT', 'none', 'f', 'x');

export async function saidBy(
  { connection }: Redis,
  batch: readonly (readonly Buffer[])[],
): Promise<readonly Buffer[]> {
  const asked = batch.flatMap((args) =>
    /^sort/i.test(args[0]?.toString() ?? '') ? [READ_ANOTHER, args] : [args],
  );
  const replies = await connection.ask(asked);
  return replies.filter((_, index) => asked[index] !== READ_ANOTHER);
}

export function expectAlike(
  batch: readonly (readonly Buffer[])[],
  mine: readonly string[],
  theirs: readonly Buffer[],
): void {
  for (const [index, args] of batch.entries()) {
    const reply = mine[index] ?? '';
    const expected = comparable(args, theirs[index]?.toString('latin1') ?? '', reply);
    if (reply !== expected) expect(`${shown(args)} → ${reply}`).to.equal(`${shown(args)} → ${expected}`);
  }
}

/** Valkey's SORT, unlike that of Redis 7 and Piazza, refuses weights that are empty or hexadecimal, or begin with a blank. */
export const randomForValkey = (random: Prng): RandomCommands => only(randomCommands(random), /^(?!sort)/i);

export function only(random: RandomCommands, names: RegExp): RandomCommands {
  const next = (): readonly Buffer[] => {
    const args = random.next();
    return names.test(`${args[0]}`) ? args : next();
  };
  return { next };
}
