/**
 * Runs the search commands that need documents, at a ring's gateway (protocol, Q21 to Q24). The client's later
 * commands wait meanwhile.
 */
import { MemoryAccount } from '../../common/memory/account.ts';
import type { Failure, Reply } from '../../common/reply.ts';
import { SLICE_MS } from '../../common/scheduler.ts';
import { type Prng, prng } from '../../common/util/prng.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import { BACKOFF_MS_MAX, cutShort } from '../../redis/frontend/search/stepwise-search.ts';
import type { DispatcherConnection as Connection } from '../../redis/frontend/session/dispatcher.ts';
import { keptArgs } from '../../redis/resp/kept-args.ts';
import type { RetryQueue } from '../../redis/resp/suspension/retry-queue.ts';
import { SuspendedCommand } from '../../redis/resp/suspension/suspended-command.ts';
import { cursorWorkOf } from '../../redis/search/commands/queries.ts';
import { SearchState } from '../../redis/search/commands/search-state.ts';
import { hasLeft } from '../waves/waves.ts';
import { ftAdd } from './adding.ts';
import { CatalogRelay } from './catalog-relay.ts';
import type { Search, SearchGateway } from './context.ts';
import { CHANGED_INDEX } from './covering.ts';
import { ftDel, ftDropWithDocuments } from './deleting.ts';
import { type SearchTask, runInSlices } from './search-task.ts';
import { ftAggregate, ftGet, ftHybrid, ftInfo, ftSearch, ftTagvals } from './queries.ts';
import { ftSpellcheck } from './spelling.ts';

type RingCommand = (search: Search) => SearchTask<Reply>;

const QUERIES = new Map<string, RingCommand>([
  ['ft.search', ftSearch],
  ['ft.aggregate', ftAggregate],
  ['ft.hybrid', ftHybrid],
  ['ft.info', ftInfo],
  ['ft.tagvals', ftTagvals],
  ['ft.spellcheck', ftSpellcheck],
  ['ft.get', ftGet],
  ['ft.mget', ftGet],
  ['ft.add', ftAdd],
  ['ft.del', ftDel],
  ['ft.cursor', (search) => cursorWorkOf(search, search.state.cursors, search.token)],
]);

/** How often a command begins anew because its index has changed. */
const RESTARTS_MAX = 8;

/** The simulation's clock stands still during a slice, which therefore also ends after this many steps. */
const SLICE_STEPS = 10_000;

const CURSOR_REVIEW_MS = 1_000;

export interface RingSearchDeps extends SearchGateway {
  /** A clock in milliseconds that keeps running within a turn. */
  readonly workClock: () => number;
  readonly random: () => number;
  readonly indexWaiters: RetryQueue;
  /** Whether CLIENT PAUSE is in force. */
  isPaused(): boolean;
}

export interface SearchCommand {
  readonly connection: Connection;
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  /** The error if the client's user may no longer run the command. */
  denial(args: readonly Buffer[]): Failure | undefined;
  run: Search['run'];
}

export class RingSearch {
  readonly relay: CatalogRelay;
  readonly #deps: RingSearchDeps;
  readonly #state: SearchState;
  readonly #random: Prng;
  #commands = 0;
  #running = 0;
  #isReviewing = false;

  constructor(deps: RingSearchDeps) {
    this.#deps = deps;
    this.#state = new SearchState({ clock: deps.workClock, sliceSteps: SLICE_STEPS });
    this.#random = prng(Math.floor(deps.random() * 2 ** 32));
    this.relay = new CatalogRelay(deps);
  }

  /** The command must be one for which `isForGateway` holds. */
  begin(command: SearchCommand): void {
    const { connection, spec } = command;
    const args = keptArgs(command.args);
    const ticket = connection.defer();
    const suspended = new SuspendedCommand(connection).guard(() => command.denial(args));
    const progress: Progress = { suspended, accounts: [], hasDeleted: false };
    const search = this.#searchOf({ ...command, args }, progress);
    this.#running += 1;
    runInSlices(restarting(QUERIES.get(spec.name) ?? ftDropWithDocuments, search, progress), {
      clock: this.#deps.clock,
      sliceTimer: () => this.#state.sliceTimer(Math.max(1, SLICE_MS.queries / this.#running)),
      stopper: () => (suspended.isClosed ? hasLeft : suspended.denial),
      end: (reply) => {
        this.#running -= 1;
        ticket.answer(progress.hasDeleted ? cutShort(reply, suspended) : reply);
        for (const account of progress.accounts) account.close();
        this.#reviewCursors();
        suspended.resume();
      },
    });
    suspended.suspend();
  }

  #searchOf({ connection, spec, args, run }: SearchCommand, progress: Progress): Search {
    const deps = this.#deps;
    const { id: client, database, protocol } = connection;
    const retry = {
      client: connection,
      since: deps.clock.now(),
      backoffMsMax: BACKOFF_MS_MAX,
      isPaused: () => spec.kind === 'write' && deps.isPaused(),
      outlastsPause: true,
      denial: () => progress.suspended.denial,
    };
    return {
      gateway: deps,
      client,
      name: spec.name,
      args,
      writeSet: connection,
      database,
      protocol,
      state: this.#state,
      random: this.#random,
      token: `${(this.#commands += 1)}`,
      run,
      account: () => {
        const account = new MemoryAccount(this.#state.pool);
        progress.accounts.push(account);
        return account;
      },
      pause(length, then) {
        // With a backoff, newer queries would take each free place in a slave's job table.
        retry.backoffMsMax = length === 'poll' ? 0 : BACKOFF_MS_MAX;
        if (length === 'turn') deps.indexWaiters.addReady(retry, then);
        else deps.indexWaiters.add(retry, then);
      },
      noteDeletion: () => void (progress.hasDeleted = true),
    };
  }

  /** Closes idle cursors, for as long as there are any. */
  #reviewCursors(): void {
    if (this.#isReviewing || this.#state.cursors.size === 0) return;
    this.#isReviewing = true;
    this.#deps.clock.after(CURSOR_REVIEW_MS, () => {
      this.#isReviewing = false;
      this.#state.forgetIdle();
      this.#reviewCursors();
    });
  }
}

interface Progress {
  readonly suspended: SuspendedCommand;
  readonly accounts: MemoryAccount[];
  hasDeleted: boolean;
}

function* restarting(command: RingCommand, search: Search, progress: Progress): SearchTask<Reply> {
  for (let restarts = 0; ; restarts += 1)
    try {
      return yield* command(search);
    } catch (error) {
      if (error !== CHANGED_INDEX || restarts === RESTARTS_MAX || progress.hasDeleted) throw error;
      for (const account of progress.accounts.splice(0)) account.close();
    }
}
