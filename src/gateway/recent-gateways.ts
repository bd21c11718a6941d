/**
 * The gateways that a gateway dials and asks. The leader stops listing a gateway after a short silence, although it may
 * still have clients. So a gateway is kept for `MISSING_MS_MAX` after it has left the leader's list (protocol, M6).
 */
import type { Address } from '../common/address.ts';
import type { Clock } from '../common/runner.ts';
import { MISSING_MS_MAX } from '../redis/mesh/mesh.ts';

export class RecentGateways {
  readonly #clock: Pick<Clock, 'after'>;
  readonly #onExpiry: () => void;
  readonly #all = new Map<string, Address>();
  /** Cancels the timer of each gateway that has left the list. */
  readonly #cancels = new Map<string, () => void>();

  constructor(clock: Pick<Clock, 'after'>, onExpiry: () => void) {
    this.#clock = clock;
    this.#onExpiry = onExpiry;
  }

  /** The addresses, by the gateways' names in the mesh. */
  get all(): ReadonlyMap<string, Address> {
    return this.#all;
  }

  follow(listed: ReadonlyMap<string, Address>): void {
    for (const [name, address] of listed) {
      this.#all.set(name, address);
      this.#cancels.get(name)?.();
      this.#cancels.delete(name);
    }
    for (const name of this.#all.keys())
      if (!listed.has(name) && !this.#cancels.has(name)) this.#forgetLater(name);
  }

  #forgetLater(name: string): void {
    const cancel = this.#clock.after(MISSING_MS_MAX, () => {
      this.#all.delete(name);
      this.#cancels.delete(name);
      this.#onExpiry();
    });
    this.#cancels.set(name, cancel);
  }
}
