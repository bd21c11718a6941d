/** What the workloads of a trial have in common. Each has keys of its own, and judges what its clients hear. */
import type { Answer } from '../../judge/history.ts';
import type { World } from '../world.ts';
import type { Command, Task } from './clients.ts';

/** Sends the commands until all succeed, while no other client runs. */
export type Insist = (...commands: readonly Command[]) => Answer;

export interface Workload {
  /** Writes the first data, before any fault. */
  prepare?(insist: Insist): void;
  /** One operation of a client at a gateway. */
  next(): Task<unknown>;
  /** Checks the data when all clients have ended, and no transaction is open. */
  audit(insist: Insist): void;
}

/** So many different items, in a random order. */
export function someOf<Item>(world: World, items: readonly Item[], count: number): readonly Item[] {
  const left = [...items];
  return items.slice(0, count).flatMap(() => left.splice(world.between(0, left.length - 1), 1));
}
