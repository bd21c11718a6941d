/**
 * The `PIAZZA` subcommands that the gateway handles itself (`redis/resp/piazza/subcommands.ts`). All other
 * subcommands are passed to the leader of the coordination servers.
 */
import { databasesWithKeys, type ScatterGather } from '../../redis/commands/scatter-gather.ts';
import { isHandledAt, type NameAt, piazzaSubcommandOf } from '../../redis/resp/piazza/subcommands.ts';
import { type Batch, batchIn, clearingIn } from '../../redis/commands/piazza/batch.ts';
import { noView, syntaxError, textOf, wrongArity } from '../../redis/resp/errors.ts';
import { isKeyword } from '../../redis/resp/parse/keyword.ts';
import { checkCommand } from '../../redis/commands/check.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { fault } from '../../common/fault.ts';
import { isName, slaveId } from '../../common/ids.ts';
import { archiveViewOf } from '../../common/message/archive.ts';
import { isFounded, type View } from '../../common/view.ts';
import { Failure } from '../../common/reply.ts';
import { mismatchText } from '../../common/move.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { isScript } from '../../redis/frontend/scripting/script-args.ts';
import type {
  DispatcherConnection as Connection,
  DispatcherOptions,
} from '../../redis/frontend/session/dispatcher.ts';
import { readOnlyReplica } from '../../redis/frontend/session/standalone.ts';
import { isLibrariesChange } from '../../redis/frontend/session/functions.ts';
import { type Carried, numberedCommandIn, tracedCommandIn } from '../wrapped-commands.ts';
import type { Forwarder } from './forwarder.ts';
import type { GatewayHost } from './gateway-host.ts';
import { ROUND, routeScan, routeSnapshot } from '../routing.ts';
import type { Sharding } from '../../common/slot.ts';

/**
 * The size limit of a command for the leader. The arguments are sent as JSON, on the link that also carries the
 * leader's heartbeats. The limit leaves room for a list of all partitions, or for the longest key.
 */
const LEADER_BYTES_MAX = 1 << 20;

/** The overhead that is counted for each argument. */
const ARG_BYTES = 32;

const tooLongForLeader = fault('LIMIT', 'the arguments of this PIAZZA command must not exceed 1 MiB');

/** What the handlers use of `gateway-commands.ts`. */
interface Router extends Pick<GatewayHost, 'admin'> {
  /** The number that the next forwarded command gets. */
  nextRequest(): number;
  view(): View | undefined;
  readonly forwarder: Forwarder;
  runScatterGather(connection: Connection, scatterGather: ScatterGather): void;
  changeLibraries(connection: Connection, args: readonly Buffer[]): void;
}

type Options = Pick<DispatcherOptions, 'clock' | 'dataset'> & Sharding;

export class GatewayPiazzaCommands {
  readonly #router: Router;
  readonly #options: Options;

  readonly #handlers: Record<NameAt<'gateway'>, (connection: Connection, args: readonly Buffer[]) => void> = {
    trace: (connection, args) =>
      this.#passOn(connection, args, tracedCommandIn(args.slice(2), this.#options.clock)),
    once: (connection, args) => {
      // Without arguments, `PIAZZA ONCE` returns the current time, from which clients compute the deadlines of their
      // idempotent writes.
      if (args.length === 2) connection.reply(this.#options.clock.wall());
      else this.#passOn(connection, args, numberedCommandIn(args.slice(2), this.#options.partitions));
    },
    snapshot: (connection, args) => {
      const [, arg = EMPTY, step = EMPTY] = args;
      // SNAPSHOT DONE goes to the leader, which records that a backup is complete.
      if (isKeyword(step, 'done')) this.#toLeader(connection, arg, args);
      else
        this.#router.forwarder.forward(
          connection,
          routeSnapshot(this.#router.nextRequest(), args, this.#options.partitions),
        );
    },
    cut: (connection, [, , name, ...more]) => {
      const { forwarder } = this.#router;
      const work = forwarder.workOf(connection, 'cut', [], { name: name?.toString('latin1') });
      if (more.length > 0) connection.reply(wrongArity('piazza|cut'));
      else if (work === undefined) connection.reply(new Failure('ERR a single partition needs no cut'));
      else forwarder.forward(connection, ROUND, { work });
    },
    archive: (connection, args) => this.#archive(connection, args),
    apply: (connection, args) =>
      this.#toOwner(connection, args, batchIn(args.slice(2), this.#options.partitions)),
    move: (connection, args) => {
      const [, arg = EMPTY, step = EMPTY] = args;
      if (isKeyword(step, 'clear'))
        this.#toOwner(connection, args, clearingIn(args.slice(2), this.#options.partitions));
      else if (isKeyword(step, 'function')) this.#changeLibraries(connection, args.slice(2));
      else this.#toLeader(connection, arg, args);
    },
    keyspace: (connection, args) => {
      if (args.length !== 2) connection.reply(wrongArity('piazza|keyspace'));
      else this.#router.runScatterGather(connection, databasesWithKeys(this.#options.partitions));
    },
    scan: (connection, args) => {
      if (args.length !== 4) return connection.reply(wrongArity('piazza|scan'));
      const texts = [textOf(args[2]), textOf(args[3])] as const;
      this.#router.forwarder.forward(
        connection,
        routeScan(this.#router.nextRequest(), texts, this.#options.partitions),
      );
    },
  };

  constructor(router: Router, options: Options) {
    this.#router = router;
    this.#options = options;
  }

  take(connection: Connection, arg: Buffer, args: readonly Buffer[]): void {
    const row = piazzaSubcommandOf(arg);
    if (isHandledAt(row, 'gateway')) this.#handlers[row.name](connection, args);
    else this.#toLeader(connection, arg, args);
  }

  #toLeader(connection: Connection, arg: Buffer, args: readonly Buffer[]): void {
    const bytes = args.reduce((sum, { length }) => sum + length + ARG_BYTES, 0);
    if (bytes > LEADER_BYTES_MAX) connection.reply(tooLongForLeader);
    else this.#router.admin(connection, arg, args);
  }

  /** Handles `PIAZZA ARCHIVE`, the requests of the continuous backup tool (`common/message/archive.ts`). */
  #archive(connection: Connection, args: readonly Buffer[]): void {
    const [, arg = EMPTY, step = EMPTY, name] = args;
    const view = this.#router.view();
    // A server that has lost its directory has a cluster id of its own until its slaves return.
    if (isKeyword(step, 'view'))
      return connection.reply(
        view && isFounded(view) ? Buffer.from(JSON.stringify(archiveViewOf(view))) : noView,
      );
    if (!isKeyword(step, 'read') && !isKeyword(step, 'more')) return this.#toLeader(connection, arg, args);
    if (!isName(textOf(name))) return connection.reply(syntaxError);
    this.#router.forwarder.forward(connection, {
      kind: 'part',
      request: this.#router.nextRequest(),
      slave: slaveId(textOf(name)),
      bytes: encodeCommand(args),
    });
  }

  /** Forwards a write that belongs to a live migration (a "move") to the partition's owner. */
  #toOwner(connection: Connection, args: readonly Buffer[], place: Pick<Batch, 'partition'> | Failure): void {
    if (place instanceof Failure) return connection.reply(place);
    if (connection.isForReads) return connection.reply(readOnlyReplica);
    const request = this.#router.nextRequest();
    const { partition } = place;
    this.#router.forwarder.forward(connection, {
      kind: 'single',
      request,
      write: true,
      partition,
      bytes: encodeCommand(args),
    });
  }

  /**
   * Handles `PIAZZA MOVE FUNCTION id LOAD …` and the like. A live migration changes function libraries this way,
   * because plain FUNCTION changes are refused while it runs.
   */
  #changeLibraries(connection: Connection, [name = EMPTY, arg, ...rest]: readonly Buffer[]): void {
    const id = textOf(arg);
    const args = [name, ...rest];
    const { move } = this.#options.dataset;
    const checked = checkCommand(args);
    if (checked instanceof Failure) return connection.reply(checked);
    if (!isLibrariesChange(checked.spec, args)) return connection.reply(syntaxError);
    if (move?.id !== id || move.stage !== 'in')
      return connection.reply(new Failure(`ERR ${mismatchText(move, id)}`));
    this.#router.changeLibraries(connection, args);
  }

  /** Forwards `PIAZZA TRACE` or `PIAZZA ONCE` unchanged, in order with the client's other commands. */
  #passOn(connection: Connection, argv: readonly Buffer[], carried: Carried | Failure): void {
    if (carried instanceof Failure) return connection.reply(carried);
    const { command } = carried;
    const { spec, args } = command;
    if (connection.isForReads && spec.kind === 'write') return connection.reply(readOnlyReplica);
    if (isScript(spec)) {
      const head = argv.slice(0, argv.length - args.length);
      return this.#router.forwarder.script(connection, head, command, carried);
    }
    const { raw } = this.#router.forwarder.encodedFor(connection, spec, {
      args: argv,
      raw: encodeCommand(argv),
    });
    const plan = this.#router.forwarder.planFor(connection, spec, { args, raw }, true);
    this.#router.forwarder.whole(connection, command, plan, carried);
  }
}
