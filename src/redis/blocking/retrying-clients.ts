/**
 * Blocked clients during an upgrade, while owners of an earlier version keep no waiters: their server retries for them (protocol, W16).
 *
 *     BLPOP ─► nobody is blocked at its keys ─► it asks the owner ─► an element: answered
 *        └───► others are ─► it probes ─► something is there: it asks after them   │
 *                               └───────► nothing ─► blocked ◄── nothing ◄─────────┘
 *
 *     a key gets something ─► a round: the first blocked client asks, then 2, 4, 8 … together, until one finds nothing
 *
 * The owner only ever does what LPOP would, as a write like any other: so no element is lost or given twice, whatever dies
 * (protocol, E1 to E10). The server that has the client's connection does the waiting. It hears of changed keys when they are
 * committed, as for client-side caching. Clients blocked at another server are asked for at the same time, and may be faster.
 * This file knows no commands and no replies: `blocking-command.ts` does.
 *
 * Invariants
 *   1. A client is blocked only after an owner has found nothing for it since it came. No other is told that its time is over.
 *   2. After a change of a key, a round is due there until one that began later has found nothing.
 *   3. A key has one round at a time, of those who came first. They ask in their order, which the way to the owner keeps.
 *   4. A client whose question may take an element does not leave before the answer, unless its connection has closed.
 */
import type { Key } from '../../common/ids.ts';
import type { KeyChange } from '../../common/key-change.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { noteProgress } from '../../common/progress.ts';
import type { Clock } from '../../common/runner.ts';
import { type BlockedRequest, type Ending, type Finding, type Group, PAUSE_MS } from './request.ts';
import { afterTimeout } from './timeout.ts';

interface Waiter {
  readonly request: BlockedRequest;
  readonly queues: readonly Queue[];
  /** Whether the owner has found nothing for it. Until then it is a newcomer. */
  isBlocked: boolean;
  isAsking: boolean;
  /** A newcomer whose question was refused, until it asks again. */
  isRefused: boolean;
  /** Its time is over. */
  isOver: boolean;
  /** How it ends, unless its open question brings an answer. */
  ending: Ending | undefined;
  stopClock: () => void;
}

/** The clients of one group at one key. */
interface Queue {
  readonly key: Key;
  readonly isWokenBy: BlockedRequest['isWokenBy'];
  /** In the order in which they came. */
  readonly waiters: Set<Waiter>;
  /** How many of them are blocked. */
  blocked: number;
  /** How many ask in the next round; 0: the key has nothing. */
  due: number;
  /** How many rounds have begun. */
  rounds: number;
  isInRound: boolean;
  /**
   * Newcomers who have seen something here, and blocked clients whose time is over while there may be something. They go on
   * when the round with this number, or a later one, has not served all its clients, or when nobody is blocked any more.
   */
  readonly undecided: Map<Waiter, number>;
}

/** As many commands as a server takes at a time. Larger rounds would only keep other clients waiting. */
const ROUND_MAX = 1_024;

export class RetryingClients {
  /** Hears the keys of each request, before its first attempt. */
  onKeys: (keys: readonly Key[]) => void = () => undefined;
  readonly #clock: Pick<Clock, 'after'>;
  /** By key and group. */
  readonly #queues = new KeyMap<Map<Group, Queue>>();
  readonly #waiters = new Map<object, Waiter>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#waiters.size;
  }

  /** A client sends one command at a time that waits. */
  begin(request: BlockedRequest): void {
    const waiter: Waiter = {
      request,
      queues: [...KeyMap.of(request.keys).keys()].map((key) => this.#queueOf(request, key)),
      isBlocked: false,
      isAsking: false,
      isRefused: false,
      isOver: false,
      ending: undefined,
      stopClock: () => undefined,
    };
    this.#waiters.set(request.client, waiter);
    for (const queue of waiter.queues) queue.waiters.add(waiter);
    if (request.timeoutMs > 0)
      waiter.stopClock = afterTimeout(this.#clock, request.timeoutMs, () => this.#onTimeOver(waiter));
    this.onKeys(request.keys);
    this.#enter(waiter);
  }

  /** Those on which clients are blocked. */
  keys(): Iterable<Key> {
    return this.#queues.keys();
  }

  get requests(): readonly BlockedRequest[] {
    return [...this.#waiters.values()].map(({ request }) => request);
  }

  changed(changes: readonly KeyChange[]): void {
    if (this.size === 0) return;
    const woken: Queue[] = [];
    for (const { key, events } of changes) {
      noteProgress();
      for (const queue of this.#queues.get(key)?.values() ?? []) {
        if (!queue.isWokenBy(events)) continue;
        queue.due += 1;
        woken.push(queue);
      }
    }
    for (const queue of woken) this.#serve(queue);
  }

  /** Changes of these keys may have been missed. */
  wake(keys: readonly Key[] = [...this.keys()]): void {
    for (const queue of keys.flatMap((key) => [...(this.#queues.get(key)?.values() ?? [])]))
      this.#wake(queue);
  }

  /** `CLIENT UNBLOCK`: returns whether the client was waiting. `isError`: it is told so. */
  unblock(client: object, isError: boolean): boolean {
    const waiter = this.#waiters.get(client);
    if (waiter === undefined) return false;
    if (isError) this.#end(waiter, 'unblocked');
    else this.#onTimeOver(waiter);
    return true;
  }

  /** Its connection is about to end. It takes nothing more, but gets what its open question brings. */
  dismiss(client: object): void {
    const waiter = this.#waiters.get(client);
    if (waiter !== undefined) this.#end(waiter, 'dismissed');
  }

  isWaiting(client: object): boolean {
    return this.#waiters.has(client);
  }

  /** The client has gone. What is on its way to it is gone, too, as in Redis. */
  forget(client: object): void {
    const waiter = this.#waiters.get(client);
    if (waiter !== undefined) this.#leave(waiter, undefined);
  }

  #queueOf({ group, isWokenBy }: BlockedRequest, key: Key): Queue {
    noteProgress();
    const queues = this.#queues.get(key) ?? new Map<Group, Queue>();
    const queue: Queue = queues.get(group) ?? {
      key,
      isWokenBy,
      waiters: new Set(),
      blocked: 0,
      due: 0,
      rounds: 0,
      isInRound: false,
      undecided: new Map(),
    };
    queues.set(group, queue);
    this.#queues.set(key, queues);
    return queue;
  }

  #dropQueue(group: Group, key: Key): void {
    const queues = this.#queues.get(key);
    queues?.delete(group);
    if (queues?.size === 0) this.#queues.delete(key);
  }

  #isHere(waiter: Waiter): boolean {
    return this.#waiters.get(waiter.request.client) === waiter;
  }

  /** A newcomer must not take what has come for blocked clients, though this server may not have heard of it yet. */
  #enter(waiter: Waiter): void {
    if (!waiter.queues.some(hasBlocked)) return this.#askFirst(waiter);
    waiter.request.probe((isEmpty) => {
      if (!this.#isHere(waiter)) return;
      if (isEmpty === true) return this.#block(waiter);
      const taken = waiter.queues.filter(hasBlocked);
      if (isEmpty === undefined || taken.length === 0) return this.#askFirst(waiter);
      for (const queue of taken) queue.undecided.set(waiter, queue.rounds + 1);
      for (const queue of taken) this.#wake(queue);
    });
  }

  /** A newcomer asks for all its keys, in their order. */
  #askFirst(waiter: Waiter): void {
    waiter.isAsking = true;
    waiter.request.ask((finding) => {
      waiter.isAsking = false;
      if (!this.#isHere(waiter)) return;
      if (finding === 'answer' || finding === 'other-type') this.#leave(waiter, 'answered');
      else if (waiter.ending !== undefined) this.#leave(waiter, waiter.ending);
      else if (finding === 'nothing') this.#block(waiter);
      else if (waiter.isOver) this.#leave(waiter, 'answered');
      else this.#pause(waiter);
    });
  }

  #pause(waiter: Waiter): void {
    waiter.isRefused = true;
    this.#clock.after(PAUSE_MS, () => {
      waiter.isRefused = false;
      if (this.#isHere(waiter)) this.#enter(waiter);
    });
  }

  /** The owner has found nothing for a newcomer. */
  #block(waiter: Waiter): void {
    if (waiter.isOver) return this.#leave(waiter, 'timeout');
    waiter.isBlocked = true;
    for (const queue of waiter.queues) queue.blocked += 1;
    for (const queue of waiter.queues) this.#serve(queue);
    this.#retryLater(waiter);
  }

  /** Only the first of a queue wakes it, since the others would find the same. */
  #retryLater(waiter: Waiter): void {
    const { retryMs } = waiter.request;
    if (retryMs === undefined) return;
    this.#clock.after(retryMs, () => {
      if (!this.#isHere(waiter)) return;
      for (const queue of waiter.queues)
        if (queue.waiters.values().next().value === waiter) this.#wake(queue);
      this.#retryLater(waiter);
    });
  }

  #wake(queue: Queue): void {
    queue.due = Math.max(1, queue.due);
    this.#serve(queue);
  }

  /** Begins a round, if one is due. */
  #serve(queue: Queue): void {
    noteProgress();
    if (queue.due === 0 || queue.isInRound) return;
    const round = nextRoundOf(queue);
    if (round.length === 0) return;
    queue.due = 0;
    queue.rounds += 1;
    queue.isInRound = true;
    const findings: Finding[] = [];
    for (const waiter of round) waiter.isAsking = true;
    for (const waiter of round) {
      waiter.request.ask((finding) => {
        findings.push(finding);
        this.#onFinding(waiter, finding);
        if (findings.length === round.length) this.#onRoundOver(queue, round, findings);
      }, queue.key);
    }
  }

  #onFinding(waiter: Waiter, finding: Finding): void {
    waiter.isAsking = false;
    if (!this.#isHere(waiter)) return;
    const ending = finding === 'answer' ? 'answered' : waiter.ending;
    if (ending !== undefined) this.#leave(waiter, ending);
  }

  #onRoundOver(queue: Queue, round: readonly Waiter[], findings: readonly Finding[]): void {
    queue.isInRound = false;
    const finding = (['refused', 'other-type', 'nothing'] as const).find((each) => findings.includes(each));
    if (finding === undefined) queue.due = Math.max(queue.due, 2 * round.length);
    else this.#decide(queue, finding, queue.rounds);
    if (finding === 'refused') this.#clock.after(PAUSE_MS, () => this.#wake(queue));
    // The other keys of these clients have had to wait, so they come first.
    for (const { queues } of round) for (const other of queues) if (other !== queue) this.#serve(other);
    this.#serve(queue);
  }

  /** Lets those go on who have waited for this round or an earlier one. */
  #decide(queue: Queue, finding: Finding, round: number): void {
    const decided = [...queue.undecided].flatMap(([waiter, awaited]) => (awaited <= round ? [waiter] : []));
    for (const waiter of decided) queue.undecided.delete(waiter);
    for (const waiter of decided) {
      noteProgress();
      if (!this.#isHere(waiter) || isUndecided(waiter)) continue;
      if (waiter.isBlocked) this.#end(waiter, waiter.ending ?? 'timeout');
      else if (finding === 'nothing') this.#lookAgain(waiter);
      else this.#askFirst(waiter);
    }
  }

  /** What a newcomer has seen is gone from the keys at which others are blocked. */
  #lookAgain(waiter: Waiter): void {
    if (waiter.queues.length === 1) this.#block(waiter);
    // Several keys must be found empty at the same moment.
    else if (waiter.queues.every(hasBlocked) && !waiter.isOver) this.#enter(waiter);
    else this.#askFirst(waiter);
  }

  /** A blocked client stays while its keys may have something for it, and a newcomer until the owner has said anything. */
  #onTimeOver(waiter: Waiter): void {
    if (waiter.isOver) return;
    waiter.isOver = true;
    if (waiter.isRefused) return this.#leave(waiter, 'answered');
    if (!waiter.isBlocked) return;
    for (const queue of waiter.queues) {
      if (queue.due > 0) queue.undecided.set(waiter, queue.rounds + 1);
      else if (queue.isInRound) queue.undecided.set(waiter, queue.rounds);
    }
    if (!isUndecided(waiter)) this.#end(waiter, waiter.ending ?? 'timeout');
  }

  /** An answer that is on its way may still bring something. */
  #end(waiter: Waiter, ending: Ending): void {
    if (waiter.ending !== 'dismissed') waiter.ending = ending;
    if (!waiter.isAsking) this.#leave(waiter, ending);
  }

  #leave(waiter: Waiter, ending: Ending | undefined): void {
    const { request, queues } = waiter;
    waiter.stopClock();
    this.#waiters.delete(request.client);
    for (const queue of queues) {
      noteProgress();
      queue.waiters.delete(waiter);
      queue.undecided.delete(waiter);
      if (waiter.isBlocked) queue.blocked -= 1;
      if (queue.waiters.size === 0) this.#dropQueue(request.group, queue.key);
    }
    if (ending !== undefined) request.end(ending);
    for (const queue of queues)
      if (waiter.isBlocked && queue.blocked === 0) this.#decide(queue, 'answer', Infinity);
  }
}

const hasBlocked = ({ blocked }: Queue): boolean => blocked > 0;

const isUndecided = (waiter: Waiter): boolean => waiter.queues.some(({ undecided }) => undecided.has(waiter));

/** Nobody overtakes a client that is asking for another of its keys. */
function nextRoundOf({ waiters, blocked, due }: Queue): readonly Waiter[] {
  const size = Math.min(due, blocked, ROUND_MAX);
  const round: Waiter[] = [];
  for (const waiter of waiters) {
    if (round.length === size || (waiter.isBlocked && waiter.isAsking)) break;
    if (waiter.isBlocked) round.push(waiter);
  }
  return round;
}
