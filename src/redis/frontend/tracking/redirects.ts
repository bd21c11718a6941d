/**
 * `CLIENT TRACKING … REDIRECT id`, where that client (the target) is connected to another machine.
 *
 *     the tracking client's machine ── is this id yours? ─► the target's machine
 *                                   ── `invalidate` ──────►
 *                                   ◄─ `target-closed` ────
 *
 * Invariant: if an invalidation may have been lost between the machines, the target is disconnected. It would otherwise trust
 * its cache for ever.
 */
import type { Reply } from '../../../common/reply.ts';
import { decodeReply } from '../../resp/scanner.ts';
import { encodeReply } from '../../resp/writer.ts';
import { type Item, itemOf } from '../../mesh/frames.ts';
import type { Machines } from '../../mesh/machines.ts';
import type { Session } from '../session/session.ts';
import { redirectTo, type RemoteTarget } from './invalidation-queue.ts';
import type { Tracking } from './tracking.ts';

export class Redirects {
  readonly #machines: Machines;
  readonly #tracking: Tracking;
  /** Clients of other machines that were named as targets here, until they close. */
  readonly #theirs = new Map<number, RemoteTarget & { readonly machine: string }>();
  /** This machine's clients that are targets, each with the machines that redirect to it. */
  readonly #ours = new Map<number, { readonly session: Session; readonly machines: Set<string> }>();

  constructor(machines: Machines, tracking: Tracking) {
    this.#machines = machines;
    this.#tracking = tracking;
  }

  targetOf(id: number): RemoteTarget | undefined {
    return this.#theirs.get(id);
  }

  /** Records that `machine` has the target with this id. */
  found(id: number, machine: string): void {
    this.#theirs.set(id, { id, machine, invalidate: (names) => this.#send(id, machine, names) });
  }

  /** Records that `machine` will send invalidations to this client. */
  named(session: Session, machine: string): void {
    const machines = this.#ours.get(session.id)?.machines ?? new Set();
    this.#ours.set(session.id, { session, machines: machines.add(machine) });
  }

  closed({ id }: Session): void {
    for (const machine of this.#ours.get(id)?.machines ?? [])
      this.#machines.tell(machine, itemOf('target-closed', `${id}`));
    this.#ours.delete(id);
  }

  heard({ kind, name, value }: Item): void {
    const id = Number(name.toString('latin1'));
    if (kind === 'target-closed') return this.#lose(id);
    const target = kind === 'invalidate' ? this.#ours.get(id) : undefined;
    if (target !== undefined) redirectTo(target.session, [decodeReply(value)]);
  }

  lost(machine: string): void {
    for (const target of this.#theirs.values()) if (target.machine === machine) this.#lose(target.id);
    for (const { session, machines } of this.#ours.values())
      if (machines.has(machine)) session.closeAfterReplies();
  }

  /** Sends an invalidation. Over a congested link it invalidates all keys, which is a shorter message. */
  #send(id: number, machine: string, names: Reply): void {
    const value = encodeReply(this.#machines.isCongested(machine) ? undefined : names, 2);
    this.#machines.tell(machine, { ...itemOf('invalidate', `${id}`), value });
  }

  #lose(id: number): void {
    if (this.#theirs.delete(id)) this.#tracking.loseTarget(id);
  }
}
