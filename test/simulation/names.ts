/** DNS for the slaves: each process has the production cache, and what that keeps outlives it. */
import { DnsCache, REFRESH_MS } from '../../src/common/dns-cache.ts';
import { clockOf } from './process.ts';
import type { SlaveProcess } from './slave.ts';
import type { World } from './world.ts';

const NO_REPLY = new Error('no answer');

export class Names {
  /** How long a lookup takes, and whether it fails then. */
  lookupMs = 0;
  isSilent = false;
  readonly #world: World;
  readonly #all: readonly string[];
  readonly #onReply: () => void;
  readonly #caches = new Map<SlaveProcess, { readonly life: number; readonly cache: DnsCache }>();

  constructor(world: World, all: readonly string[], onReply: () => void) {
    this.#world = world;
    this.#all = all;
    this.#onReply = onReply;
  }

  /** Whether a dial would get an address without the end of a lookup. */
  knows(slave: SlaveProcess, name: string): boolean {
    let isKnown = false;
    this.#cacheOf(slave).resolve(name, (found) => (isKnown = !(found instanceof Error)), 0);
    return isKnown;
  }

  #cacheOf(slave: SlaveProcess): DnsCache {
    const { process } = slave;
    const before = this.#caches.get(slave);
    if (before?.life === process.life) return before.cache;
    const cache = new DnsCache({
      ...clockOf(process),
      lookup: (name, done) =>
        process.in(this.#world.between(0, 5) + this.lookupMs, () => {
          done(this.isSilent ? NO_REPLY : [name]);
          this.#onReply();
        }),
      isDenial: () => false,
      onChange: () => undefined,
    });
    cache.holdsOn = true;
    for (const name of this.#all) cache.restore(name, before?.cache.keptOf(name) ?? []);
    const refresh = (): void => {
      for (const name of this.#all) cache.refresh(name);
      process.in(REFRESH_MS, refresh);
    };
    refresh();
    this.#caches.set(slave, { life: process.life, cache });
    return cache;
  }
}
