/** What the workloads of a trial have in common. Each has keys of its own, and judges what its clients hear. */
import type { Answer } from '../../judge/history.ts';
import type { World } from '../world.ts';
import type { Command, Task } from './clients.ts';

/** Sends a command until it succeeds, while no other client runs. */
export type Insist = (command: Command) => Answer;

export interface Workload {
  /** One operation of a client at a gateway. */
  next(): Task;
  /** Checks the data when all clients have ended, and no transaction is open. */
  audit(insist: Insist): void;
}

/** So many different items, in a random order. */
export function someOf<Item>(world: World, items: readonly Item[], count: number): readonly Item[] {
  const left = [...items];
  return items.slice(0, count).flatMap(() => left.splice(world.between(0, left.length - 1), 1));
}
