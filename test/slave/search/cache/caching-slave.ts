/** A searching slave with a cache of indexes, whose disk does one operation whenever the test lets it. */
import { Volume } from '../../../simulation/storage/volume.ts';
import { indexCacheOn } from '../../../simulation/storage/index-cache.ts';
import { World } from '../../../simulation/world.ts';
import { SearchingSlave } from '../../serving/search/searching-slave.ts';

export class CachingSlave {
  readonly slave: SearchingSlave['slave'];
  readonly state: SearchingSlave['state'];
  readonly #searching: SearchingSlave;
  readonly volume = new Volume(new World(1));
  readonly warnings: string[] = [];
  isFull = false;
  graphSearches = 0;
  #operations: (() => void)[] = [];

  constructor(options: ConstructorParameters<typeof SearchingSlave>[0] = {}) {
    this.#searching = new SearchingSlave({ sliceSteps: 50, ...options });
    this.slave = this.#searching.slave;
    this.state = this.#searching.state;
    const { config, host } = this.state;
    const graph = { vectorsMin: 50, blockVectors: 128, addedMin: 8 };
    Object.assign(host.limits.search, { reviewMs: 0, savedChanges: 50, graph });
    config.logKeepBytes = 1 << 20;
    config.indexCache = indexCacheOn(this.volume, {
      later: (then) => this.#operations.push(then),
      isFull: () => this.isFull,
      errorOf: () => undefined,
      warn: (text) => this.warnings.push(text),
      onGraphSearch: () => void (this.graphSearches += 1),
    });
  }

  get loads(): number {
    return this.state.indexCache.saved.loads;
  }

  say(...lines: readonly string[]): readonly string[] {
    return this.#searching.say(...lines);
  }

  write(...lines: readonly string[]): void {
    this.#searching.write(...lines);
  }

  turn(): void {
    this.#searching.turn();
  }

  indexNamed(name: string) {
    return this.#searching.indexNamed(name);
  }

  filesOf(kind: string): readonly string[] {
    return [...this.volume.names.keys()].filter((name) => name.includes(kind));
  }

  /** Lets the disk do so many operations. */
  operate(count = Infinity): void {
    for (let done = 0; done < count && this.#operations.length > 0; done += 1) this.#operations.shift()();
  }

  /** Goes on until neither the indexes nor the disk have work. */
  settle(): void {
    for (let idle = 0; idle < 3;) {
      this.turn();
      const isIdle =
        this.#operations.length === 0 && !this.state.replicas[0].table.search?.indexManager.hasWork;
      idle = isIdle ? idle + 1 : 0;
      this.operate();
    }
  }

  /** Loses all that is in memory, and what the disk was asked to do. The builds then take one turn. */
  restart(): void {
    const { state } = this;
    this.#operations = [];
    state.replicas[0].table.search = undefined;
    state.indexCache = undefined;
    state.config.nonce += '+';
    const { search } = state.host.limits;
    const { sliceSteps } = search;
    search.sliceSteps = 1;
    state.search = undefined;
    this.turn();
    search.sliceSteps = sliceSteps;
    state.search = undefined;
  }
}
