/**
 * Remembers the mere gateways (J16) whose links have ended although they had not said that they stop. No option lists
 * gateways, so nothing else would miss them.
 */
import type { DeadGateway } from '../../common/message/admin.ts';
import type { Instant } from '../../common/time.ts';
import type { LinkId } from '../state.ts';

/** A dead gateway is forgotten after this long, since it may be gone for good, and no command removes it. */
const REMEMBERED_MS = 24 * 3_600_000;

/** The most dead gateways that are remembered. Beyond that, the one that died first is forgotten. */
const DEAD_MAX = 64;

export class DeadGateways {
  /** The client address of the gateway on each link. A gateway may have several links. */
  readonly #addresses = new Map<LinkId, string>();
  readonly #diedAt = new Map<string, Instant>();

  onConnected(link: LinkId, address: string): void {
    this.#addresses.set(link, address);
    this.#diedAt.delete(address);
  }

  onStopping(link: LinkId): void {
    const stopping = this.#addresses.get(link);
    for (const [other, address] of this.#addresses) if (address === stopping) this.#addresses.delete(other);
  }

  onClosed(link: LinkId, now: Instant): void {
    const address = this.#addresses.get(link);
    this.#addresses.delete(link);
    if (address === undefined || [...this.#addresses.values()].includes(address)) return;
    this.#diedAt.set(address, now);
    const [first] = this.#diedAt.keys();
    if (first !== undefined && this.#diedAt.size > DEAD_MAX) this.#diedAt.delete(first);
  }

  listAt(now: Instant): readonly DeadGateway[] {
    return [...this.#diedAt]
      .map(([address, at]) => ({ address, sinceMs: Math.round(now - at) }))
      .filter(({ sinceMs }) => sinceMs < REMEMBERED_MS);
  }
}
