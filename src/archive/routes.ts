/**
 * Chooses the slave from which each partition's log is fetched.
 *
 *     the owner ── fails, or is no longer owner ──► other replicas in turn ── entries missing ──► all slaves in turn
 *
 * Committed entries are identical on all slaves, so any slave can supply them (A3). Only the owner can confirm that
 * there are no further entries.
 */
import { aliveIn, type ArchiveView, type LogReply } from '../common/message/archive.ts';

/** Once the owner lacks a log position, how long to wait for dead or silent slaves that might still have it. */
const GONE_MS = 20_000;

interface LogRoute {
  slave: string | undefined;
  /** The slaves that lack the current log position, and when an owner was first found to lack it. */
  readonly lackedBy: Set<string>;
  goneAt: number | undefined;
}

export class Routes {
  #view: ArchiveView;
  readonly #routes: readonly LogRoute[];

  constructor(view: ArchiveView) {
    this.#view = view;
    this.#routes = view.members.map(([slave]) => ({ slave, lackedBy: new Set(), goneAt: undefined }));
  }

  follow(view: ArchiveView): void {
    const before = this.#view;
    this.#view = view;
    const alive = new Set(aliveIn(this.#view));
    for (const [partition, route] of this.#routes.entries()) {
      const owner = view.members[partition]?.[0];
      if (owner !== before.members[partition]?.[0]) route.slave = owner;
      if (!alive.has(route.slave ?? '')) this.#turn(partition, route);
    }
  }

  slaveOf(partition: number): string | undefined {
    return this.#routes[partition]?.slave;
  }

  /**
   * Handles a reply, which must be about the current log position. Returns true if no slave has that position any
   * more.
   */
  onReply(slave: string, { partition, isFound, hasMore, bytes, head }: LogReply, now: number): boolean {
    const route = this.#routes[partition];
    if (route === undefined) return false;
    const isServing = isFound && (hasMore || head !== undefined);
    if (bytes > 0 || isServing) {
      route.lackedBy.clear();
      route.goneAt = undefined;
    }
    if (!isFound) route.lackedBy.add(slave);
    if (!isFound && head !== undefined) route.goneAt ??= now;
    if (!isServing) this.onFailure(slave, partition);
    return this.#isGone(route, now);
  }

  onFailure(slave: string, partition: number): void {
    const route = this.#routes[partition];
    if (route?.slave === slave) this.#turn(partition, route);
  }

  #isGone({ goneAt, lackedBy }: LogRoute, now: number): boolean {
    if (goneAt === undefined) return false;
    return now - goneAt > GONE_MS || this.#view.slaves.every(({ id }) => lackedBy.has(id));
  }

  #turn(partition: number, route: LogRoute): void {
    const alive = aliveIn(this.#view);
    const members = this.#view.members[partition]?.filter((id) => alive.includes(id)) ?? [];
    const others = route.lackedBy.size === 0 ? [] : alive.filter((id) => !members.includes(id));
    const all = [...members, ...others];
    route.slave = all[(all.indexOf(route.slave ?? '') + 1) % all.length];
  }
}
