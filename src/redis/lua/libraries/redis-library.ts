/**
 * The `redis` library of scripts. It implements no commands itself: `redis.call` passes them to the script's `Host`.
 */
import { invariant } from '../../../common/invariant.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { wholeAt } from './arguments.ts';
import {
  fullVersionOf,
  REDIS_8,
  REDIS_VERSION_PRESET,
  type RedisVersion,
  versionNumberOf,
} from '../../../common/redis-version.ts';
import { doubleText } from '../../../common/libc/numbers.ts';
import { numberOf, stringOf, textOf } from '../operators.ts';
import { errorTable, statusTable, valueOf } from '../replies.ts';
import { sha1 } from '../../../common/util/sha1.ts';
import { type Fields, shared, tableOf } from '../allocation.ts';
import { withStepwise } from '../compiler/code.ts';
import type { Suspendable } from '../suspension.ts';
import { LuaError, type LuaFunction, NONE, type Run, type Table, type Value } from '../values.ts';
import { type LuaString, newString } from '../lua-string.ts';

/** Raises an error of the `redis` library, which is a table and has no source position. */
export function refuse(run: Run, text: string): never {
  throw new LuaError(errorTable(run, `ERR ${text}`));
}

const NOTHING_CALLED = 'Please specify at least one argument for this call';
const NO_ARGUMENT = 'Command arguments must be strings or integers';

/** The minimum that calling a command is charged to the script's meter. */
const CALL_STEPS = 20;

/** Converts Lua arguments to those of a command, or returns an error message. */
function argsOf(run: Run, args: readonly Value[]): readonly Buffer[] | string {
  if (args.length === 0) return NOTHING_CALLED;
  const argv: Buffer[] = [];
  run.meter.spend(CALL_STEPS);
  for (const arg of args) {
    // Adding 0 turns -0 into 0.
    const text = typeof arg === 'number' ? doubleText(arg + 0) : arg;
    if (typeof text !== 'string') return NO_ARGUMENT;
    run.meter.take(text.length);
    argv.push(run.argConverter.of(text));
  }
  return argv;
}

function called(run: Run, args: readonly Value[]): Reply {
  const argv = argsOf(run, args);
  return typeof argv === 'string' ? new Failure(`ERR ${argv}`) : run.host.call(argv, run.protocol);
}

function* calledStepwise(run: Run, args: readonly Value[]): Suspendable<Reply> {
  const { callStepwise } = run.host;
  invariant(callStepwise !== undefined, 'a run is stepwise only if its host is');
  const argv = argsOf(run, args);
  return typeof argv === 'string' ? new Failure(`ERR ${argv}`) : yield* callStepwise(argv, run.protocol);
}

function raising(run: Run, reply: Reply): Value {
  if (reply instanceof Failure) throw new LuaError(valueOf(run, reply));
  return valueOf(run, reply);
}

const call = withStepwise(
  (run, ...args) => raising(run, called(run, args)),
  function* (run, args) {
    return raising(run, yield* calledStepwise(run, args));
  },
);

const pcall = withStepwise(
  (run, ...args) => valueOf(run, called(run, args)),
  function* (run, args) {
    return valueOf(run, yield* calledStepwise(run, args));
  },
);

/** Prefixes `ERR` to a text without an error code, since every Redis error has one. */
function coded(text: string): string {
  const bare = text.replace(/^-/, '');
  return bare.includes(' ') ? bare : `ERR ${bare}`;
}

const replying =
  (make: (run: Run, text: LuaString) => Value): LuaFunction =>
  (run, ...args) => {
    const text = args.length === 1 && typeof args[0] === 'string' ? stringOf(run, args[0]) : undefined;
    return text === undefined ? errorTable(run, 'ERR wrong number or type of arguments') : make(run, text);
  };

const sha1hex: LuaFunction = (run, ...args) => {
  if (args.length !== 1) refuse(run, 'wrong number of arguments');
  const text = textOf(args[0]) ?? '';
  run.meter.take(text.length);
  run.meter.spend(text.length / 4);
  return newString(run, sha1(Buffer.from(text, 'latin1')));
};

const LEVELS = { LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 };

/** A longer line is cut. The log makes copies that nobody is charged for, and as JSON one is up to six times as long. */
export const LOG_BYTES_MAX = 64 << 10;

const log: LuaFunction = (run, ...args) => {
  if (args.length < 2) refuse(run, 'server.log() requires two arguments or more.');
  if (numberOf(args[0]) === undefined) refuse(run, 'First argument must be a number (log level).');
  const level = wholeAt(run, args, 1);
  if (level < LEVELS.LOG_DEBUG || level > LEVELS.LOG_WARNING) refuse(run, 'Invalid log level.');
  const argv = args.slice(1).flatMap((value) => textOf(value) ?? []);
  run.meter.takeString(argv.reduce((sum, arg) => sum + arg.length + 1, 0));
  run.host.log(level, argv.join(' ').slice(0, LOG_BYTES_MAX));
  return NONE;
};

const setresp: LuaFunction = (run, ...args) => {
  if (args.length !== 1) refuse(run, 'server.setresp() requires one argument.');
  const protocol = numberOf(args[0]);
  if (protocol !== 2 && protocol !== 3) return refuse(run, 'RESP version must be 2 or 3.');
  run.protocol = protocol;
  return NONE;
};

const REPLICATION = { REPL_ALL: 3, REPL_AOF: 1, REPL_NONE: 0, REPL_REPLICA: 2, REPL_SLAVE: 2 };

/** `redis.set_repl` has no effect: every write goes to every replica. */
const setRepl: LuaFunction = (run, ...args) => {
  if (args.length !== 1) refuse(run, 'server.set_repl() requires one argument.');
  const flags = numberOf(args[0]) ?? 0;
  if (flags < 0 || flags > REPLICATION.REPL_ALL) {
    refuse(run, 'Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
  }
  return NONE;
};

const mayCall: LuaFunction = (run, ...args) => {
  const argv = argsOf(run, args);
  if (typeof argv === 'string') return refuse(run, argv);
  return run.host.mayCall(argv) ?? refuse(run, 'Invalid command passed to server.acl_check_cmd()');
};

const versionFields = (version: RedisVersion): Fields => ({
  REDIS_VERSION: fullVersionOf(version),
  REDIS_VERSION_NUM: versionNumberOf(version),
});

/**
 * The fields that are also available while a function library is being loaded. The version is then always the same,
 * because a stored library must register the same functions at every server, whenever that server loads it.
 */
export const always: Fields = {
  ...LEVELS,
  ...versionFields(REDIS_VERSION_PRESET),
  log,
};

const fields: Fields = {
  ...always,
  ...REPLICATION,
  acl_check_cmd: mayCall,
  breakpoint: () => false,
  call,
  debug: () => NONE,
  error_reply: replying((run, text) => errorTable(run, coded(text))),
  pcall,
  replicate_commands: () => true,
  set_repl: setRepl,
  setresp,
  sha1hex,
  status_reply: replying(statusTable),
};

const ofRedis7 = shared(tableOf(fields));
const ofRedis8 = shared(tableOf({ ...fields, ...versionFields(REDIS_8) }));

export const redisLibraryOf = ({ host }: Run): Table => (host.redisVersion === REDIS_8 ? ofRedis8 : ofRedis7);
