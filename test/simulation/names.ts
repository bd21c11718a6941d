/** DNS for the slaves: each process has the production cache, and what that keeps outlives it. */
import { NameCache, REFRESH_MS } from '../../src/common/name-cache.ts';
import { clockOf } from './process.ts';
import type { SlaveProcess } from './slave.ts';
import type { World } from './world.ts';

const NO_ANSWER = new Error('no answer');

export class Names {
  /** How long a lookup takes, and whether it fails then. */
  lookupMs = 0;
  isSilent = false;
  readonly #world: World;
  readonly #all: readonly string[];
  readonly #onAnswer: () => void;
  readonly #caches = new Map<SlaveProcess, { readonly life: number; readonly cache: NameCache }>();

  constructor(world: World, all: readonly string[], onAnswer: () => void) {
    this.#world = world;
    this.#all = all;
    this.#onAnswer = onAnswer;
  }

  /** Whether a dial would get an address without the end of a lookup. */
  knows(slave: SlaveProcess, name: string): boolean {
    let isKnown = false;
    this.#cacheOf(slave).resolve(name, (found) => (isKnown = !(found instanceof Error)), 0);
    return isKnown;
  }

  #cacheOf(slave: SlaveProcess): NameCache {
    const { process } = slave;
    const before = this.#caches.get(slave);
    if (before?.life === process.life) return before.cache;
    const cache = new NameCache({
      ...clockOf(process),
      lookup: (name, done) =>
        process.in(this.#world.between(0, 5) + this.lookupMs, () => {
          done(this.isSilent ? NO_ANSWER : [name]);
          this.#onAnswer();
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
