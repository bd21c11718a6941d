/**
 * HOTKEYS at one server: which keys take the most time and bytes.
 *
 *     no result ─ START ─► tracking ─ STOP, or the end of DURATION ─► a result ─ RESET ─► no result
 *                             ▲──────────────────── START ───────────────┘
 *
 * A server counts the commands of its own clients, and none that another server forwards. So the results of all servers
 * add up. The dispatchers of a process share one `HotKeys`.
 *
 * Invariant: the statistics of each dispatcher have `keyCosts` exactly while tracking runs.
 */
import { hasRoom, memoryFailure } from '../../../common/memory/drawing.ts';
import { Failure, isList, OK, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { CommandStats } from '../info/command-stats.ts';
import type { InfoSection } from '../info/info.ts';
import { fieldsOf } from '../info/merged-info.ts';
import { KeyCosts, type KeyCostsHost } from './key-costs.ts';
import { type HotKeysOptions, optionsIn } from './options.ts';
import { type HotKeysResult, replyOfResult } from './result.ts';
import { sketchBytesMax } from './sketch.ts';

export interface HotKeysHost extends KeyCostsHost {
  readonly clock: Clock;
  /** The sections of INFO, which have the processor time. */
  info(): readonly InfoSection[];
}

/** A reading of the monotonic clock and of the process' processor time. */
type Times = Pick<HotKeysResult, 'userMs' | 'systemMs'> & { readonly nowMs: number };

interface Running {
  readonly options: HotKeysOptions;
  readonly costs: KeyCosts;
  readonly startedAtMs: number;
  readonly atStart: Times;
  readonly cancelTimer: (() => void) | undefined;
}

const alreadyRunning = new Failure('ERR hotkey tracking session already in progress');
const stillRunning = new Failure('ERR hotkey tracking session in progress, stop tracking first');

export class HotKeys {
  readonly #host: HotKeysHost;
  /** A process has at most two dispatchers, and replaces its gateway at most once. */
  readonly #sources: Pick<CommandStats, 'keyCosts'>[] = [];
  #running: Running | undefined;
  #ended: HotKeysResult | undefined;
  readonly #answered = new WeakMap<object, HotKeysResult>();

  constructor(host: HotKeysHost) {
    this.#host = host;
  }

  get result(): HotKeysResult | undefined {
    return this.#running === undefined ? this.#ended : this.#resultOf(this.#running);
  }

  /** The section for INFO, which is there from START until RESET. */
  get sections(): readonly InfoSection[] {
    if (this.#running === undefined && this.#ended === undefined) return [];
    return [['Hotkeys', [['hotkeys-tracking-active', Number(this.#running !== undefined)]]]];
  }

  /** From now on, tracking sees the commands that these statistics count. */
  addSource(stats: Pick<CommandStats, 'keyCosts'>): void {
    this.#sources.push(stats);
    stats.keyCosts = this.#running?.costs;
  }

  /** The reply to START, STOP, RESET or GET. `isCluster` says whether the server takes SLOTS. */
  answer(args: readonly Buffer[], isCluster: boolean): Reply {
    const [, arg = EMPTY] = args;
    if (isKeyword(arg, 'start')) return this.#start(args, isCluster);
    if (isKeyword(arg, 'stop')) return this.#stop();
    if (isKeyword(arg, 'reset')) return this.#reset();
    const { result } = this;
    if (result === undefined) return undefined;
    const reply = replyOfResult(result);
    this.#answered.set(reply, result);
    return reply;
  }

  /** The result behind a reply to GET. A later command of the same transaction may have replaced it. */
  resultBehind(reply: Reply): HotKeysResult | undefined {
    return isList(reply) ? (this.#answered.get(reply) ?? this.result) : undefined;
  }

  #start(args: readonly Buffer[], isCluster: boolean): Reply {
    if (this.#running !== undefined) return alreadyRunning;
    const options = optionsIn(args, isCluster);
    if (options instanceof Failure) return options;
    if (!hasRoom(0, 2 * sketchBytesMax())) return memoryFailure();
    const { clock } = this.#host;
    const { seconds } = options;
    this.#ended = undefined;
    this.#setRunning({
      options,
      costs: new KeyCosts(options, this.#host),
      startedAtMs: clock.wall(),
      atStart: this.#times(),
      cancelTimer: seconds === undefined ? undefined : clock.after(seconds * 1_000, () => this.#stop()),
    });
    return OK;
  }

  #stop(): Reply {
    const running = this.#running;
    if (running === undefined) return undefined;
    running.cancelTimer?.();
    this.#ended = { ...this.#resultOf(running), isActive: false };
    this.#setRunning(undefined);
    return OK;
  }

  #reset(): Reply {
    if (this.#running !== undefined) return stillRunning;
    this.#ended = undefined;
    return OK;
  }

  #setRunning(running: Running | undefined): void {
    this.#running = running;
    for (const stats of this.#sources) stats.keyCosts = running?.costs;
  }

  #resultOf({ options, costs, startedAtMs, atStart }: Running): HotKeysResult {
    const { nowMs, userMs, systemMs } = this.#times();
    return {
      options,
      startedAtMs,
      isActive: true,
      tookMs: nowMs - atStart.nowMs,
      userMs: userMs - atStart.userMs,
      systemMs: systemMs - atStart.systemMs,
      ...costs.sums,
    };
  }

  #times(): Times {
    const fields = new Map(fieldsOf(this.#host.info(), 'CPU'));
    const msOf = (name: string): number => 1_000 * Number(fields.get(name) ?? 0);
    return { nowMs: this.#host.clock.now(), userMs: msOf('used_cpu_user'), systemMs: msOf('used_cpu_sys') };
  }
}
