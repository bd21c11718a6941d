/**
 * `PIAZZA IN database command …` runs one command on keys in the given database, regardless of SELECT. This lets a
 * gateway multiplex clients of different databases on one connection. The inner command may itself be a wrapper, such
 * as `PIAZZA ONCE …`.
 *
 * The database number has two optional suffixes: `T` if the client has sent `CLIENT NO-TOUCH ON`, and then `@` with the
 * command's id for client-side caching (its "mark", `common/mark.ts`).
 */
import { invariant } from '../../../common/invariant.ts';
import { markIn } from '../../../common/mark.ts';
import { Failure } from '../../../common/reply.ts';
import { putBytes, putPart, roomFor } from '../../../common/util/short-copy.ts';
import type { Request } from '../../resp/request.ts';
import { lengthAt } from '../../resp/sign.ts';
import { bulkBytes, encodeCommand, headerBytes, putArgText, putCount } from '../../resp/writer.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import { wrongArity } from '../../resp/errors.ts';
import type { CommandContext } from '../context.ts';
import { commandOf, type CommandSpec } from '../registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

/** The part of a context that `PIAZZA IN` carries. */
type Scope = Pick<CommandContext, 'database' | 'isNoTouch' | 'mark'>;

export type Carried = Request & Scope;

const NO_TOUCH = 'T';
const MARKED = '@';

/** An upper bound on the length of a database number with its mark. */
const ARG_BYTES_MAX = 256;

export const notInside = new Failure("ERR 'piazza|in' cannot be part of a transaction: use SELECT");
const notOnKeys = new Failure('ERR PIAZZA IN takes only commands on keys');

/** Parses `PIAZZA IN`, and returns the inner command or an error. `databases` is the number of databases. */
export function carriedIn(
  [, , arg, ...args]: readonly Buffer[],
  databases: number | undefined,
): Carried | Failure {
  if (arg === undefined || args.length === 0) return wrongArity('piazza|in');
  const at = arg.indexOf(MARKED);
  const mark = at === -1 ? undefined : markIn(arg.toString('latin1', at + 1, ARG_BYTES_MAX));
  const number = mark === undefined ? arg : arg.subarray(0, at);
  const isNoTouch = number.at(-1) === NO_TOUCH.charCodeAt(0);
  const database = databaseFrom(isNoTouch ? number.subarray(0, -1) : number, databases);
  if (database instanceof Failure) return database;
  if (!isOnKeys(args)) return notOnKeys;
  return {
    database,
    isNoTouch,
    mark,
    args,
    get raw(): Buffer {
      return encodeCommand(args);
    },
  };
}

const SELECT = Buffer.from('select');
const select = commandOf(SELECT);

/** The equivalent SELECT command, for checking permissions. */
export function selectionOf({ database }: Carried): {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
} {
  invariant(select !== undefined, 'databases can be selected');
  return { spec: select, args: [SELECT, Buffer.from(`${database}`)] };
}

/** The encoded arguments `PIAZZA IN`. With the database behind them, a wrapped command has three more arguments. */
export const WRAPPER = Buffer.from('$6\r\nPIAZZA\r\n$2\r\nIN\r\n');
export const WRAPPER_ARGS = 3;

const CR = 0x0d;

export const needsCarrying = ({ database, isNoTouch, mark }: Scope): boolean =>
  database !== 0 || isNoTouch || mark !== undefined;

/** Wraps a RESP-encoded command in `PIAZZA IN`, if its context requires that. */
export function carrying(scope: Scope, command: Buffer): Buffer {
  if (!needsCarrying(scope)) return command;
  const { database, isNoTouch, mark } = scope;
  let countEnd = 1;
  while (countEnd < command.length && command[countEnd] !== CR) countEnd += 1;
  const count = lengthAt(command, 1, countEnd);
  invariant(count !== undefined, 'a command begins with the number of its arguments');
  const number = `${database}${isNoTouch ? NO_TOUCH : ''}${mark === undefined ? '' : MARKED + mark}`;
  const args = { bytes: command, from: countEnd + 2, to: command.length };
  const headBytes = headerBytes(count + WRAPPER_ARGS) + WRAPPER.length + bulkBytes(number.length);
  const wrapped = roomFor(headBytes + args.to - args.from);
  const numberAt = putBytes(wrapped, putCount(wrapped, 0, count + WRAPPER_ARGS), WRAPPER);
  putPart(wrapped, putArgText(wrapped, numberAt, number), args);
  return wrapped;
}

/** Unknown commands pass here, because a later check refuses them. */
function isOnKeys([name, arg]: readonly Buffer[]): boolean {
  const spec = name && commandOf(name);
  if (spec !== undefined) return spec.kind === 'read' || spec.kind === 'write' || spec.kind === 'ring';
  return arg === undefined || !isKeyword(arg, 'in');
}
