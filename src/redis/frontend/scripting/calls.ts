/**
 * Runs the commands that a script calls with `redis.call`. Each runs in the script's write set, and sees the writes of
 * the earlier commands.
 *
 * Scripts may call commands on keys, commands over the whole keyspace, and server queries. All others are refused.
 */
import { wallTimeOf } from '../../keyspace/time.ts';
import { CallErrors } from './outcomes.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { beginsWith, noGoodReplicas } from '../../../common/fault.ts';
import { type Key, key, keysIn } from '../../../common/ids.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { Failure, OK, type Reply, replyIn, Simple } from '../../../common/reply.ts';
import { echoing, nonLocalKey, textOf } from '../../resp/errors.ts';
import { checkCommand, keysOf } from '../../commands/check.ts';
import { commandMetadata } from '../../commands/command-metadata.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import {
  type CommandSpec,
  commandOf,
  isKeyless,
  nameOf,
  runOf,
  specIn,
  isOnOnlyPartition,
} from '../../commands/registry.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { type Part, runPart } from '../../commands/part.ts';
import { KNOWN_MAX } from '../../lua/command-args.ts';
import { denialOf, denialText, refusalOf } from '../../acl/permission.ts';
import type { Place } from '../../acl/databases.ts';
import type { Names } from '../../keyspace/rights.ts';
import { isPublish } from '../pubsub/transactions.ts';
import type { ObservedCall, RunObserver } from './run-observer.ts';

const unknown = new Failure('ERR Unknown command called from script', 'unsupported');
const wrongCount = new Failure('ERR Wrong number of args calling command from script');
const notAllowed = new Failure('ERR This Redis command is not allowed from script');
export const onlyReads = new Failure('ERR Write commands are not allowed from read-only scripts.');

/** The placeholder key of a script that needs an owner but names no key. Any partition's owner may run that script. */
export const ANYWHERE = key(EMPTY);

const PONG = new Simple('PONG');

/**
 * Answers a command without keys as the server would now, but publishes nothing. Returns undefined if scripts cannot
 * call it.
 */
export type Server = (spec: CommandSpec, args: readonly Buffer[]) => Reply | undefined;

export interface CallsOptions {
  readonly server: Server;
  readonly observer: RunObserver | undefined;
  readonly names: Names;
  readonly isReadOnly: boolean;
  /**
   * The error, such as OOM, for commands that need more space. It applies only until the script's first write. If it is
   * `noGoodReplicas`, it applies to every kind of write.
   */
  readonly refusalToGrow: Failure | undefined;
  /** Called if a read-only script tries to write. It throws, so that not even `pcall` lets the script go on. */
  readonly onWrite?: (() => never) | undefined;
  /** The keys that the script's command names. */
  readonly named: readonly Buffer[];
  /** Called with the keys of each command before it runs. */
  readonly onKeys: ((keys: readonly Key[]) => void) | undefined;
  /** Runs a command on data, in place of `runPart`. */
  readonly run: ((part: Part, own: WriteSet) => Reply) | undefined;
}

/** What a command does with data. */
type Access = 'none' | 'read' | 'write';

/** A command that the script may run. */
interface Call extends ObservedCall {
  readonly access: Access;
}

/** Runs a script's commands on its write set. */
export class CallRunner {
  readonly errors = new CallErrors();
  readonly #writeSet: WriteSet;
  #named: KeyMap<true> | undefined;
  readonly #options: CallsOptions;
  /** The current database, which the script may change with SELECT. */
  #database: number;
  #hasWritten = false;
  /** Whether the script has published a message or written successfully. */
  hasChanged = false;

  constructor(writeSet: WriteSet, options: CallsOptions) {
    this.#writeSet = writeSet;
    this.#options = options;
    this.#database = writeSet.database;
  }

  /** Whether the script's user may run this; undefined if there is no such command. */
  mayCall(sentArgs: readonly Buffer[]): boolean | undefined {
    const args = this.#options.names.realOf(sentArgs);
    if (args === undefined) return undefined;
    const checked = checkCommand(args);
    if (checked instanceof Failure) return undefined;
    const { user } = this.#writeSet;
    return user === undefined || denialOf(user, checked.spec, args, this.#place) === undefined;
  }

  /** Runs what `admit` has returned. If this throws `Missing`, nothing has happened, and it may be called again. */
  answer(call: Call | Failure, protocol: 2 | 3): Reply {
    const reply = call instanceof Failure ? call : this.#observed(call, protocol);
    this.errors.note(reply);
    return reply;
  }

  /** Checks a command, and returns it or its refusal. */
  admit(sentArgs: readonly Buffer[]): Call | Failure {
    const args = this.#options.names.realOf(sentArgs);
    if (args === undefined) return this.#refuse([], unknown);
    const checked = checkCommand(args);
    if (checked instanceof Failure) return this.#refuse(args, this.#whatIsWrong(args, checked));
    const { spec } = checked;
    if (specIn(spec, args).flags.includes('noscript')) return this.#refuse(args, notAllowed);
    const access = accessOf(spec, args);
    const refusal = this.#refusalOf(spec, args) ?? this.#obstacleTo(spec, args, access);
    if (refusal === onlyReads) this.#options.onWrite?.();
    if (refusal !== undefined) return this.#refuse(args, refusal);
    return { spec, args, database: this.#database, access };
  }

  #observed(call: Call, protocol: 2 | 3): Reply {
    const { observer } = this.#options;
    if (observer === undefined) return this.#run(call, protocol);
    return observer.around(call, () => this.#run(call, protocol));
  }

  #refuse(args: readonly Buffer[], refusal: Failure): Failure {
    this.#options.observer?.refused(args, refusal);
    return refusal;
  }

  /** Why this script cannot run the command here and now. */
  #obstacleTo(spec: CommandSpec, args: readonly Buffer[], access: Access): Failure | undefined {
    const { isReadOnly, refusalToGrow } = this.#options;
    if (access === 'none')
      return isReadOnly && (isPublish(spec) || resetsSlowLog(spec, args)) ? onlyReads : undefined;
    if (access === 'write' && isReadOnly) return onlyReads;
    if (!this.#isOnNamed(spec, args) && !this.#reaches(spec, args)) return nonLocalKey;
    const isMeant = refusalToGrow === noGoodReplicas ? access === 'write' : spec.grows;
    return isMeant && !this.#hasWritten ? refusalToGrow : undefined;
  }

  #run(call: Call, protocol: 2 | 3): Reply {
    if (call.access === 'none') return this.#beside(call.spec, call.args);
    return replyIn(protocol, this.#onData(call, call.access === 'write'));
  }

  #onData(part: Part, isWrite: boolean): Reply {
    this.#hasWritten ||= isWrite;
    const { run } = this.#options;
    const reply = run === undefined ? runPart(this.#writeSet, part) : run(part, this.#writeSet);
    this.hasChanged ||= isWrite && !(reply instanceof Failure);
    return reply;
  }

  /**
   * The fast path: the command's only key is one that the script declared, so the script was routed to its partition.
   */
  #isOnNamed({ onlyKey }: CommandSpec, args: readonly Buffer[]): boolean {
    const only = onlyKey > 0 && this.#database === this.#writeSet.database ? args[onlyKey] : undefined;
    return only !== undefined && this.#options.named.lastIndexOf(only, KNOWN_MAX - 1) !== -1;
  }

  /** Whether all keys of the command are in the script's partition. */
  #reaches(spec: CommandSpec, args: readonly Buffer[]): boolean {
    if (spec.kind === 'ring' || isOnOnlyPartition(spec)) this.#options.onKeys?.([ANYWHERE]);
    const keys = keysIn(this.#database, keysOf(spec, args));
    // A command without keys, such as `SINTERCARD 0 a`, is refused wherever it runs.
    if (keys.length > 0) this.#options.onKeys?.(keys);
    if (!keys.every((name) => this.#writeSet.holds(name))) return false;
    // Report reads of undeclared keys: a replica has checked only the declared keys for uncommitted writes, so others
    // may be stale. Only read-only scripts run at replicas.
    if (!this.#options.isReadOnly) return true;
    const named = (this.#named ??= KeyMap.of(keysIn(this.#writeSet.database, this.#options.named.map(key))));
    if (!keys.every((name) => named.has(name))) this.#writeSet.stray();
    return true;
  }

  /** Why the script's user may not do this. */
  #refusalOf(spec: CommandSpec, args: readonly Buffer[]): Failure | undefined {
    const { user } = this.#writeSet;
    if (user === undefined) return undefined;
    const refusal = refusalOf(user, spec, args, this.#place);
    if (refusal === undefined || refusal instanceof Failure) return refusal;
    this.#options.observer?.denied(refusal);
    return echoing(`ERR ACL failure in script: ${denialText(user.name, refusal, false)}`);
  }

  get #place(): Place {
    return { database: this.#database, databases: this.#writeSet.databases };
  }

  #whatIsWrong([name = EMPTY, arg]: readonly Buffer[], failure: Failure): Failure {
    if (beginsWith(failure, 'ERR wrong number')) return wrongCount;
    // The `noscript` flag also applies to commands that Piazza does not have, such as DEBUG.
    const names = [textOf(name), `${textOf(name)}|${textOf(arg)}`];
    if (names.some((one) => commandMetadata.get(one.toLowerCase())?.flags.includes('noscript')))
      return notAllowed;
    if (commandOf(name) === undefined) return unknown;
    return beginsWith(failure, 'ERR unknown') ? new Failure(failure.text, 'unsupported') : failure;
  }

  #publish(spec: CommandSpec, args: readonly Buffer[]): Reply {
    const [, channel = EMPTY, payload = EMPTY] = args;
    this.hasChanged = true;
    this.#writeSet.publish({ isShard: spec.name === 'spublish', channel, payload });
    return this.#options.server(spec, args) ?? 0;
  }

  /** Runs a command that needs no key. */
  #beside(spec: CommandSpec, args: readonly Buffer[]): Reply {
    const [, arg = EMPTY] = args;
    switch (spec.name) {
      case 'time':
        return timeIn(this.#writeSet);
      case 'ping':
        return args[1] ?? PONG;
      case 'echo':
        return arg;
      case 'select': {
        const database = databaseFrom(arg, this.#writeSet.databases);
        if (database instanceof Failure) return database;
        this.#database = database;
        return OK;
      }
      case 'publish':
      case 'spublish':
        return this.#publish(spec, args);
      default:
        return (
          this.#options.server(spec, args) ??
          new Failure(`ERR a script cannot call '${nameOf(spec, args)}' here`)
        );
    }
  }
}

function accessOf(spec: CommandSpec, args: readonly Buffer[]): Access {
  const run = runOf(spec);
  if (run === undefined || isKeyless(spec, args)) return 'none';
  return run.kind === 'write' ? 'write' : 'read';
}

/** Redis lets read-only scripts reset these logs. We do not, because a read-only dashboard runs such scripts. */
const resetsSlowLog = ({ name }: CommandSpec, [, arg = EMPTY]: readonly Buffer[]): boolean =>
  (name === 'slowlog' || name === 'commandlog') && isKeyword(arg, 'reset');

/** The reply to TIME: the wall clock in seconds and microseconds, frozen while a script runs. */
function timeIn(writeSet: WriteSet): Reply {
  const ms = wallTimeOf(writeSet);
  const seconds = Math.floor(ms / 1_000);
  return [seconds, Math.floor((ms - 1_000 * seconds) * 1_000)].map((part) => Buffer.from(`${part}`));
}
