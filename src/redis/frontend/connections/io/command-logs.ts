/** Reports the times and sizes of one connection's commands, for INFO, SLOWLOG, COMMANDLOG and HOTKEYS. */
import { DASHBOARD_LIB_NAME } from '../../../../common/message/console.ts';
import { type Reply, replyIn } from '../../../../common/reply.ts';
import { firstRequestIn, type WireRequest } from '../../../resp/request.ts';
import type { ConnectionDeps } from './connection-deps.ts';
import type { Input } from '../../../../common/wire/in-place.ts';
import { isServer } from './client-guard.ts';
import { MICROS, micros } from './shared.ts';
import type { Limited } from '../../../resp/client-limits.ts';
import type { Holder } from '../client-memory.ts';
import { type CommandStats, errorIn, isRejection } from '../../info/command-stats.ts';
import { SERVER } from '../../../acl/user.ts';
import type { User } from '../../../keyspace/rights.ts';

type Logged = Holder &
  Limited &
  Parameters<CommandStats['noteSizes']>[0]['client'] & {
    readonly protocol: 2 | 3;
    readonly database: number;
    readonly user: User | undefined;
    readonly stats: CommandStats | undefined;
    readonly libName: string;
  };

/**
 * Fast-path ("in place") commands are timed as a group, which may take this long. A slow log threshold below this
 * requires timing each command.
 */
const TOGETHER_MS = 1;

/** The maximum size of a fast-path command, and of its reply. */
const IN_PLACE_BYTES_MAX = 8_192;

/** The arguments of a placeholder request, which only holds back later replies. */
export const NO_ARGS: readonly Buffer[] = [];

/** HOTKEYS counts the commands that have run. */
const isCharged = (user: User | undefined, error: string | undefined): boolean =>
  user !== undefined && (error === undefined || !isRejection(error));

export class CommandLogs<Client extends Logged> {
  readonly #client: Client;
  readonly #deps: ConnectionDeps<Client>;

  constructor(client: Client, deps: ConnectionDeps<Client>) {
    this.#client = client;
    this.#deps = deps;
  }

  /** Whether reads must skip the fast path, since HOTKEYS or a low threshold of a log needs each command measured. */
  get needsEachCommand(): boolean {
    if (this.#client.stats?.keyCosts !== undefined && this.#client.user !== SERVER) return true;
    const { slowMs, largeRequests, largeReplies } = this.#deps.guard.limits;
    return slowMs < TOGETHER_MS || Math.min(largeRequests.bytes, largeReplies.bytes) < IN_PLACE_BYTES_MAX;
  }

  noteTime(command: WireRequest, tookMs: number, reply: Reply, raw: Buffer | undefined): void {
    const client = this.#client;
    const { user, stats } = client;
    const args = this.#argsOf(command, tookMs, errorIn(reply, raw) !== undefined);
    // Unknown commands are not counted before login, or anybody could fill the statistics with made-up names.
    if (user === undefined && stats?.knows(args) === false) return;
    // The errors and the hot keys of a forwarded command count at the server of its client. Those of the dashboard's
    // own commands count nowhere, since they say nothing about an application.
    if (isServer(client) || client.libName === DASHBOARD_LIB_NAME) {
      stats?.noteOfServer(args, tookMs, replyIn(client.protocol, reply), raw);
      return this.#noteIfSlow(args, tookMs);
    }
    const error = stats?.note(args, tookMs, replyIn(client.protocol, reply), raw);
    if (stats?.keyCosts !== undefined && isCharged(user, error)) {
      const { protocol, database } = client;
      stats.keyCosts.note({ args, database, requestBytes: command.size, tookMs, reply, raw, protocol });
    }
    this.#noteIfSlow(args, tookMs);
  }

  /** Only errors, HOTKEYS and the slow log need more than the name, which is all that a fast path may have parsed. */
  #argsOf(command: WireRequest, tookMs: number, isError: boolean): readonly Buffer[] {
    const isSlow = tookMs >= this.#deps.guard.limits.slowMs;
    if (isError || isSlow || this.#client.stats?.keyCosts !== undefined) return command.loggedArgs;
    return command.realArgs ?? command.args;
  }

  #noteIfSlow(args: readonly Buffer[], tookMs: number): void {
    if (tookMs >= this.#deps.guard.limits.slowMs) this.#deps.handler.slow?.(this.#client, args, tookMs);
  }

  /** Records a command whose reply was deferred. Returns how many milliseconds it took. */
  noteDeferred(command: WireRequest, reply: Reply, raw: Buffer | undefined): number {
    const tookMs = ((micros(performance.now()) - command.takenAt) & MICROS) / 1_000;
    this.#deps.latencies?.note(tookMs);
    this.noteTime(command, tookMs, reply, raw);
    return tookMs;
  }

  /**
   * Records a group of fast-path commands that begins at offset `start`. A slow group is logged as its first command.
   */
  noteTogether({ bytes, at }: Input, start: number, tookMs: number): void {
    if (tookMs < this.#deps.guard.limits.slowMs) return;
    const request = firstRequestIn(bytes.subarray(start, at), this.#deps.limits.request);
    if (request !== undefined) this.#deps.handler.slow?.(this.#client, request.args, tookMs);
  }

  noteSizes(command: WireRequest, replyBytes: number): void {
    const { limits } = this.#deps.guard;
    if (command.size <= limits.largeRequests.bytes && replyBytes <= limits.largeReplies.bytes) return;
    const client = this.#client;
    if (command.args === NO_ARGS || client.user === undefined) return;
    const logged = { args: command.loggedArgs, client, nowMs: Date.now() };
    client.stats?.noteSizes(logged, { requestBytes: command.size, replyBytes }, limits);
  }
}
