/**
 * Lets a gateway's own transactions take turns at each key, so that they do not refuse each other at the owners
 * (protocol, Y14). Transactions that will not lock a key, since it is at their host, share their turn.
 *
 * Invariant: all queues have the order in which the transactions entered, so none waits for another in a circle.
 */
import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { noteProgress } from '../../common/progress.ts';
import { Deque } from '../../common/util/deque.ts';
import { KeyMap } from '../../common/util/key-map.ts';

export interface Turn<Owner> {
  readonly owner: Owner;
  /** Each key, and whether it will be locked. */
  readonly keys: KeyMap<boolean>;
  /** The number of keys at which others are still ahead. */
  missing: number;
}

interface KeyQueue<Owner> {
  holders: number;
  isExclusive: boolean;
  waiting: Deque<Turn<Owner>> | undefined;
}

const admits = ({ holders, isExclusive }: KeyQueue<unknown>, locks: boolean): boolean =>
  holders === 0 || !(isExclusive || locks);

export class KeyQueues<Owner> {
  readonly #queues = new KeyMap<KeyQueue<Owner>>();

  /** The number of transactions that use the key, or wait for it. */
  lengthAt(key: Key): number {
    const queue = this.#queues.get(key);
    return queue === undefined ? 0 : queue.holders + (queue.waiting?.length ?? 0);
  }

  enter(owner: Owner, keys: KeyMap<boolean>): Turn<Owner> {
    const turn = { owner, keys, missing: 0 };
    for (const [key, locks] of keys) {
      noteProgress();
      const queue = this.#queues.get(key);
      if (queue === undefined) this.#queues.set(key, { holders: 1, isExclusive: locks, waiting: undefined });
      else if (admits(queue, locks) && (queue.waiting?.length ?? 0) === 0) queue.holders += 1;
      else {
        (queue.waiting ??= new Deque()).push(turn);
        turn.missing += 1;
      }
    }
    return turn;
  }

  /** Ends a turn that has come. Returns the owners whose turn comes by that. */
  leave({ keys }: Turn<Owner>): readonly Owner[] {
    const next: Owner[] = [];
    for (const key of keys.keys()) {
      noteProgress();
      const queue = this.#queues.get(key);
      invariant(queue !== undefined, 'a key has a queue during a turn');
      queue.holders -= 1;
      admitNext(key, queue, next);
      if (queue.holders === 0) this.#queues.delete(key);
    }
    return next;
  }
}

function admitNext<Owner>(key: Key, queue: KeyQueue<Owner>, ready: Owner[]): void {
  for (let turn = queue.waiting?.at(0); turn !== undefined; turn = queue.waiting?.at(0)) {
    const locks = turn.keys.get(key) === true;
    if (!admits(queue, locks)) return;
    queue.waiting?.shift();
    queue.holders += 1;
    queue.isExclusive = locks;
    if ((turn.missing -= 1) === 0) ready.push(turn.owner);
  }
}
