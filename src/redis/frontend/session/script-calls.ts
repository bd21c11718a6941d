/**
 * Records the commands that scripts call, for INFO, SLOWLOG, ACL LOG and MONITOR.
 *
 * Commands are recorded where the script runs. The script's client is known there only if it is connected to this
 * process, and is not in a transaction.
 */
import { isPassedOn } from '../scripting/outcomes.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { ObservedCall, RunObserver } from '../scripting/run-observer.ts';
import type { Denial } from '../../acl/permission.ts';
import type { User } from '../../keyspace/rights.ts';
import { describe, describeUnknown } from '../client/client-line.ts';
import type { Monitors } from '../client/monitors.ts';
import type { Session, SessionDeps } from './session.ts';
import { placeOf } from '../info/command-stats.ts';
import { FROM_SCRIPT, monitorLines, SHOWN_BYTES_MAX } from '../info/monitor-line.ts';

/** Timing every call would slow scripts down. So after a command's first 64 calls, only every 16th call is timed. */
const TIMED_FIRST = 64;
const TIMED_EVERY = 16;

/** If the slow log's threshold is below this, every call is timed. */
const ALL_TIMED_MS = 1;

/** The approximate size of a MONITOR line, excluding the command's arguments. */
const LINE_BYTES = 64;

const NO_CLIENT = { remoteAddress: FROM_SCRIPT, name: '' };

interface ScriptCallsDeps {
  readonly server: SessionDeps;
  readonly monitors: Monitors;
  /** A high-resolution clock, in ms. */
  readonly now: () => number;
}

export class ScriptCalls {
  readonly #deps: ScriptCallsDeps;
  /**
   * The client of each script, keyed by the `numkeys` argument, which stays the same Buffer object within this process.
   */
  readonly #clients = new WeakMap<Buffer, Session>();

  constructor(deps: ScriptCallsDeps) {
    this.#deps = deps;
  }

  sent(client: Session, { group }: CommandSpec, args: readonly Buffer[]): void {
    const arg = group === 'scripting' ? args[2] : undefined;
    if (arg !== undefined) this.#clients.set(arg, client);
  }

  /**
   * Creates the observer for one script run. With `mayBeginAnew`, the run may be aborted and restarted elsewhere, so
   * nothing is recorded until it finishes.
   */
  observerOf(args: readonly Buffer[], user: User | undefined, mayBeginAnew: boolean): RunObserver {
    const client = this.#clients.get(args[2] ?? EMPTY);
    return new ObservedRun(this.#deps, { args, user, client }, mayBeginAnew);
  }
}

interface Script {
  readonly args: readonly Buffer[];
  readonly user: User | undefined;
  readonly client: Session | undefined;
}

const passesOn = (reply: Reply, error: Failure | undefined): boolean =>
  error !== undefined && reply instanceof Failure && isPassedOn(error, reply.text);

class ObservedRun implements RunObserver {
  readonly #deps: ScriptCallsDeps;
  readonly #script: Script;
  /** The updates of statistics and logs that are applied only if the run finishes on this server. */
  readonly #postponed: (() => void)[] | undefined;
  /** The lines for MONITOR; undefined if nobody monitors. */
  readonly #lines: string[] | undefined;
  #shownBytes = 0;
  /**
   * The latest command error, not yet counted. If the script returns this error, it is counted as the script's reply.
   */
  #lastError: Failure | undefined;

  constructor(deps: ScriptCallsDeps, script: Script, mayBeginAnew: boolean) {
    this.#deps = deps;
    this.#script = script;
    this.#postponed = mayBeginAnew ? [] : undefined;
    this.#lines = deps.monitors.areAny ? [] : undefined;
  }

  /** How many calls the time of this sampled call represents; 0 if it is not timed. */
  #weightOf({ spec, args }: ObservedCall): number {
    const { stats, settings } = this.#deps.server;
    const calls = stats.callsAt(spec.subcommands === undefined ? spec.index : placeOf(args));
    if (calls < TIMED_FIRST || settings.tuning.slowLog.slowMs < ALL_TIMED_MS) return 1;
    return calls % TIMED_EVERY === 0 ? TIMED_EVERY : 0;
  }

  around(call: ObservedCall, run: () => Reply): Reply {
    const weight = this.#weightOf(call);
    const began = weight > 0 ? this.#deps.now() : 0;
    const reply = run();
    const tookMs = weight > 0 ? this.#deps.now() - began : 0;
    if (this.#postponed === undefined) this.#count(call, reply, tookMs, weight);
    else this.#postponed.push(() => this.#count(call, reply, tookMs, weight));
    if (this.#lines !== undefined) this.#show(call, this.#lines);
    return reply;
  }

  denied(denial: Denial): void {
    this.#note(() => this.#log(denial));
  }

  refused(args: readonly Buffer[], refusal: Failure): void {
    this.#note(() => {
      this.#deps.server.stats.addRefusalInScript(args);
      this.#replaceError(refusal);
    });
  }

  ended(reply: Reply): void {
    for (const note of this.#postponed ?? []) note();
    if (!passesOn(reply, this.#lastError)) this.#replaceError(undefined);
    if (this.#lines === undefined) return;
    const { monitors, server } = this.#deps;
    if (this.#shownBytes > SHOWN_BYTES_MAX) monitors.skip();
    else monitors.keepTrace(this.#script.args, this.#lines, server.nowMs);
  }

  #note(note: () => void): void {
    if (this.#postponed === undefined) note();
    else this.#postponed.push(note);
  }

  /** Counts the previous error as caught, since the script went on after it, and remembers the next one. */
  #replaceError(next: Failure | undefined): void {
    if (this.#lastError !== undefined) this.#deps.server.stats.addCaughtError(this.#lastError);
    this.#lastError = next;
  }

  #count({ spec, args }: ObservedCall, reply: Reply, tookMs: number, weight: number): void {
    const { server } = this.#deps;
    const { client } = this.#script;
    const place = spec.subcommands === undefined ? spec.index : placeOf(args);
    server.stats.addCallOfScript(place, reply);
    if (reply instanceof Failure) this.#replaceError(reply);
    if (client !== undefined) client.commandCount += 1;
    if (weight === 0) return;
    server.stats.addTime(place, tookMs * weight, weight);
    const { slowMs, entriesMax } = server.settings.tuning.slowLog;
    if (tookMs >= slowMs)
      server.slowLog.note({ args, tookMs, client: client ?? NO_CLIENT, nowMs: server.nowMs }, entriesMax);
  }

  #show(call: ObservedCall, lines: string[]): void {
    this.#shownBytes += totalLength(call.args) + LINE_BYTES;
    if (this.#shownBytes <= SHOWN_BYTES_MAX) addAll(lines, monitorLines(call, FROM_SCRIPT));
  }

  #log(denial: Denial): void {
    const { server } = this.#deps;
    const { client, user, args } = this.#script;
    const { nowMs } = server;
    const name = user?.name ?? '';
    const line =
      client === undefined ? describeUnknown(name, args) : describe(client, server.standingOf(client), nowMs);
    server.accounts.log.note({ ...denial, context: 'lua', user: name, client: line, nowMs });
  }
}
