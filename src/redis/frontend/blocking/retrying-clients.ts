/**
 * Blocks the clients that no owner can keep waiting, because their keys are in several partitions (protocol, W16 and
 * Y13). The client's gateway retries the command whenever a key changes. A "round" is one batch of such retries. A
 * client "asks" by running its command without blocking, and "probes" by checking for data without popping it.
 *
 *     BLPOP ─► nobody is blocked at its keys ─► it asks the owner ─► an element: answered
 *        └───► others are ─► it probes ─► something is there: it asks after them   │
 *                               └───────► nothing ─► blocked ◄── nothing ◄─────────┘
 *
 *     a key gets something ─► a round: the first blocked client asks, then 2, 4, 8 … together, until one finds nothing
 *
 * The owner only runs the equivalent of LPOP, as an ordinary write, so no failure loses an element or delivers it twice
 * (protocol, E1 to E10). The server that has the client's connection does the waiting. It learns of changed keys when
 * they are committed, as for client-side caching. Other servers retry for their clients at the same time, and may be
 * faster. Commands and replies are handled by `blocking-command.ts`.
 *
 * Invariants
 *   1. A client is blocked only after an owner has found nothing for its command. Only such a client can time out.
 *   2. After a key changes, rounds continue until a round that started after the change finds the key empty.
 *   3. A key has one round at a time, made of the longest-waiting clients. Their attempts reach the owner in that
 *      order.
 *   4. A client whose attempt may pop an element does not leave before the reply, unless its connection has closed.
 */
import type { Key } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Clock } from '../../../common/runner.ts';
import { type BlockedRequest, type Ending, type Group, PAUSE_MS } from './request.ts';
import { afterTimeout } from '../../../common/util/long-timer.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';

interface Waiter {
  readonly request: BlockedRequest;
  readonly queues: readonly Queue[];
  /** Whether the owner has found nothing for this client. Until then the client is a *newcomer*. */
  isBlocked: boolean;
  isAsking: boolean;
  /** Whether this is a newcomer whose attempt was refused, and has not been retried yet. */
  isRefused: boolean;
  /** Whether the timeout has passed. */
  isOver: boolean;
  /** How the request will end, unless the attempt in flight brings a reply. */
  ending: Ending | undefined;
  stopClock: () => void;
}

/** The clients that wait on one key, and compete for the same elements (`BlockedRequest.group`). */
interface Queue {
  readonly key: Key;
  readonly isWokenBy: BlockedRequest['isWokenBy'];
  /** The clients, in order of arrival. */
  readonly waiters: Set<Waiter>;
  /** How many of the waiters are blocked, as opposed to newcomers. */
  blocked: number;
  /** How many clients retry in the next round; 0 if the key is empty. */
  due: number;
  /** How many rounds have begun. */
  rounds: number;
  isInRound: boolean;
  /**
   * Clients that await the outcome of a round, each with that round's number: newcomers whose probe found data, and
   * blocked clients that timed out while the key may have data. They proceed when that round or a later one fails to
   * serve all its clients, or when no client is blocked any more.
   */
  readonly undecided: Map<Waiter, number>;
}

/**
 * The maximum size of a round: as many commands as a server takes at a time. Larger rounds would only delay other
 * clients.
 */
const ROUND_MAX = 1_024;

export class RetryingClients {
  /** Called with the keys of each request, before its first attempt. */
  onKeys: (keys: readonly Key[]) => void = () => undefined;
  readonly #clock: Pick<Clock, 'after'>;
  /** The queues of waiting clients, by key and group. */
  readonly #queues = new KeyMap<Map<Group, Queue>>();
  readonly #waiters = new Map<object, Waiter>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#waiters.size;
  }

  /** Starts a blocking command. Each client has at most one at a time. */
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

  /** The keys on which clients are blocked. */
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

  /** Retries the clients that are blocked on these keys, because changes may have been missed. */
  wake(keys: readonly Key[] = [...this.keys()]): void {
    for (const queue of keys.flatMap((key) => [...(this.#queues.get(key)?.values() ?? [])]))
      this.#wake(queue);
  }

  /**
   * `CLIENT UNBLOCK`: returns whether the client was waiting. With `isError` the client gets an error instead of nil.
   */
  unblock(client: object, isError: boolean): boolean {
    const waiter = this.#waiters.get(client);
    if (waiter === undefined) return false;
    if (isError) this.#end(waiter, 'unblocked');
    else this.#onTimeOver(waiter);
    return true;
  }

  /**
   * Ends the wait of a client whose connection is about to close. The client still gets the result of an attempt in
   * flight.
   */
  dismiss(client: object): void {
    const waiter = this.#waiters.get(client);
    if (waiter !== undefined) this.#end(waiter, 'dismissed');
  }

  isWaiting(client: object): boolean {
    return this.#waiters.has(client);
  }

  /** Drops a client that has disconnected. An element already popped for it is lost, as in Redis. */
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

  /**
   * Admits a newcomer. It must not pop an element that belongs to already blocked clients, even if this server has not
   * yet been notified of that element.
   */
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

  /** Makes a newcomer's first attempt, which tries all its keys in order. */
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

  /** Blocks a newcomer, after the owner has found no data for it. */
  #block(waiter: Waiter): void {
    if (waiter.isOver) return this.#leave(waiter, 'timeout');
    waiter.isBlocked = true;
    for (const queue of waiter.queues) queue.blocked += 1;
    for (const queue of waiter.queues) this.#serve(queue);
    this.#retryLater(waiter);
  }

  /**
   * Schedules the periodic retry. Only a queue's first client triggers it, since the others would get the same result.
   */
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

  #wake(queue: Queue, clients = 1): void {
    queue.due = Math.max(clients, queue.due);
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
    // A refusal may be due to a client's other keys, so the next round also asks clients behind it.
    if (finding === 'refused') this.#clock.after(PAUSE_MS, () => this.#wake(queue, 2 * round.length));
    // Serve these clients' other keys first, since their rounds had to wait for this one.
    for (const { queues } of round) for (const other of queues) if (other !== queue) this.#serve(other);
    this.#serve(queue);
  }

  /** Resumes the undecided clients that were waiting for this round or an earlier one. */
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

  /** Resumes a newcomer whose probe saw data, once a round has emptied the keys it shares with blocked clients. */
  #lookAgain(waiter: Waiter): void {
    if (waiter.queues.length === 1) this.#block(waiter);
    // A client with several keys may block only if all of them are empty at the same moment, so check them again.
    else if (waiter.queues.every(hasBlocked) && !waiter.isOver) this.#enter(waiter);
    else this.#askFirst(waiter);
  }

  /**
   * Handles a timeout. A blocked client still waits while its keys may have data for it, and a newcomer until the owner
   * has replied.
   */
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

  /** Ends the wait, but only after an attempt in flight has returned, since that may bring an element. */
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

/** The clients of the next round. Nobody overtakes a client that has an attempt in flight for another of its keys. */
function nextRoundOf({ waiters, blocked, due }: Queue): readonly Waiter[] {
  const size = Math.min(due, blocked, ROUND_MAX);
  const round: Waiter[] = [];
  for (const waiter of waiters) {
    if (round.length === size || (waiter.isBlocked && waiter.isAsking)) break;
    if (waiter.isBlocked) round.push(waiter);
  }
  return round;
}
