/**
 * Which lines MONITOR shows for the commands of this machine's clients, and in which order.
 *
 *     a command ─► its line
 *     a script  ─► its line ─► answered ─► the lines of its commands, from where it ran (`script-traces.ts`)
 *     EXEC      ─► answered ─► the queued commands if they ran, including those of scripts ─► the EXEC line
 *
 * While a script or transaction is unanswered, later lines are buffered to preserve command order. The commands
 * themselves are never delayed.
 */
import { isUncertain } from '../../../common/fault.ts';
import { totalLength } from '../../../common/util/slices.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, isList, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { Deque } from '../../../common/util/deque.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { databaseFrom } from '../../keyspace/database.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import { PublishReceipt } from '../../mesh/receipt.ts';
import { isScript } from '../scripting/script-args.ts';
import type { CommandStats } from '../info/command-stats.ts';
import { monitorLines, type Seen, SHOWN_BYTES_MAX } from '../info/monitor-line.ts';
import type { Client } from '../session/role.ts';
import type { Queued } from '../transactions/transaction.ts';
import type { Monitors } from './monitors.ts';

/**
 * How long later lines wait for a script or transaction. After that, its lines are shown out of order once they are
 * known.
 */
const PATIENCE_MS = 2_000;

/** The commands that run at once, even between MULTI and EXEC. */
const NEVER_QUEUED: readonly string[] = ['multi', 'exec', 'discard', 'watch', 'quit', 'reset'];

/** A reserved position in the MONITOR output. */
interface Place {
  readonly nowMs: number;
  /** Undefined until the lines are known. */
  lines: readonly string[] | undefined;
  isOverdue: boolean;
}

/** A script or EXEC whose lines cannot be shown until it has been answered. */
interface Awaited {
  readonly client: object;
  readonly onReply: (hasRun: boolean) => void;
}

interface FeedDeps {
  readonly monitors: Monitors;
  readonly stats: CommandStats;
  readonly clock: Clock;
  readonly databases: () => number | undefined;
}

export class MonitorFeed {
  readonly #deps: FeedDeps;
  readonly #places = new Deque<Place>();
  #waitingBytes = 0;
  /** Keyed by the command's first argument, which is the same Buffer object when the command is answered. */
  readonly #awaited = new Map<Buffer, Awaited>();

  constructor(deps: FeedDeps) {
    this.#deps = deps;
  }

  /** Called for each command that is allowed to run. */
  notice(client: Client, spec: CommandSpec, args: readonly Buffer[]): void {
    if (this.#deps.monitors.areAny) this.#add(client, { spec, args });
  }

  #add(client: Client, command: Queued): void {
    const { connection, transaction } = client;
    const { spec, args } = command;
    // Skip queued commands, and commands already seen: a command that was held back is dispatched a second time.
    if ((transaction.isOpen && !NEVER_QUEUED.includes(spec.name)) || this.#awaited.has(args[0] ?? EMPTY))
      return;
    const queued = spec.name === 'exec' ? transaction.queued : [];
    if (totalLength(args) + (queued.length > 0 ? transaction.weight : 0) > SHOWN_BYTES_MAX)
      return this.#deps.monitors.skip();
    const seen = this.#seenOf([...queued, command], connection.database);
    const { remoteAddress } = connection;
    const own = (database: number): readonly string[] =>
      monitorLines({ spec, args, database }, remoteAddress);
    if (queued.length > 0) {
      const place = this.#reserve();
      const { database } = connection;
      return this.#await(connection, args, (hasRun) =>
        hasRun ? this.#fillWith(place, seen, remoteAddress) : this.#fill(place, own(database)),
      );
    }
    this.#fill(this.#reserve(false), own(seen[0]?.database ?? 0));
    if (!isScript(spec)) return;
    const place = this.#reserve();
    this.#await(connection, args, () =>
      this.#deps.monitors.fetchTrace(args, (lines) => this.#fill(place, lines)),
    );
  }

  /** Shows the pending commands of a client that has disconnected, since they may still run. */
  closed(client: object): void {
    for (const [arg, awaited] of this.#awaited) if (awaited.client === client) this.#onReply(arg, true);
  }

  #seenOf(commands: readonly Queued[], first: number): readonly Seen[] {
    let database = first;
    return commands.map(({ spec, args }) => {
      noteProgress();
      const selected =
        spec.name === 'select' ? databaseFrom(args[1] ?? EMPTY, this.#deps.databases()) : undefined;
      if (typeof selected === 'number') database = selected;
      return { spec, args, database };
    });
  }

  #await(client: object, [arg = EMPTY]: readonly Buffer[], onReply: Awaited['onReply']): void {
    this.#awaited.set(arg, { client, onReply });
    this.#deps.stats.onReply = ([first = EMPTY], reply, raw) => this.#onReply(first, hasRun(reply, raw));
  }

  #onReply(arg: Buffer, hasRun: boolean): void {
    const awaited = this.#awaited.get(arg);
    this.#awaited.delete(arg);
    if (this.#awaited.size === 0) this.#deps.stats.onReply = undefined;
    awaited?.onReply(hasRun);
  }

  #fillWith(place: Place, commands: readonly Seen[], address: string): void {
    const lines = commands.map((one) => monitorLines(one, address));
    const receipt = new PublishReceipt();
    for (const [at, { spec, args }] of commands.entries()) {
      if (!isScript(spec)) continue;
      receipt.expect();
      this.#deps.monitors.fetchTrace(args, (trace) => {
        lines[at] = [...(lines[at] ?? []), ...trace];
        receipt.settle(0);
      });
    }
    receipt.whenDone(() => this.#fill(place, lines.flat()));
  }

  #reserve(mayTakeLong = true): Place {
    const place: Place = { nowMs: this.#deps.clock.wall(), lines: undefined, isOverdue: false };
    this.#places.push(place);
    if (mayTakeLong)
      this.#deps.clock.after(PATIENCE_MS, () => {
        place.isOverdue = place.lines === undefined;
        this.#showKnown();
      });
    return place;
  }

  #fill(reserved: Place, lines: readonly string[]): void {
    const place = reserved.isOverdue ? this.#reserve(false) : reserved;
    const isTooMuch = this.#waitingBytes + totalLength(lines) > SHOWN_BYTES_MAX;
    if (isTooMuch) this.#deps.monitors.skip();
    place.lines = isTooMuch ? [] : lines;
    this.#waitingBytes += totalLength(place.lines);
    this.#showKnown();
  }

  #showKnown(): void {
    for (let place = this.#places.at(0); place !== undefined; place = this.#places.at(0)) {
      if (place.lines === undefined && !place.isOverdue) return;
      const { lines = [], nowMs } = place;
      this.#places.shift();
      this.#waitingBytes -= totalLength(lines);
      // Release the lines, since the timer keeps `place` alive for a while.
      place.lines &&= [];
      this.#deps.monitors.show(lines, nowMs);
    }
  }
}

/** Whether the reply to EXEC says that the transaction has run. An uncertain outcome counts as yes. */
function hasRun(reply: Reply, raw: Buffer | undefined): boolean {
  if (raw !== undefined) return /^(\*\d|-UNCERTAIN )/.test(raw.toString('latin1', 0, 16));
  return reply instanceof Failure ? isUncertain(reply) : isList(reply);
}
