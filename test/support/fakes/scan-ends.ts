/**
 * A source and a target for the scan mover, without sockets. Every step takes a seeded number of turns, so reads, writes, reports
 * and the source's own clients overtake each other in ever new ways. A value is the number of the write that has made it.
 */
import type { Ends, OpenEnds, ScanSource } from '../../../src/transfer/scan/endpoints.ts';
import type { Listener } from '../../../src/transfer/remote/tracking.ts';
import type { RemoteKey } from '../../../src/transfer/remote/values.ts';
import { AbortedError, UnreachableError } from '../../../src/client/errors.ts';
import type { Key } from '../../../src/common/ids.ts';
import { addTo } from '../../../src/common/util/add-to.ts';
import { below, type Prng, prng } from '../../../src/common/util/prng.ts';

const [STRING, STREAM] = [0, 19];

/** No timer of the test runner can interrupt promises that never wait. */
const TURNS_MAX = 50_000;

/** Its last ten bytes stand for the version and the checksum. */
const payloadOf = (key: string, write: number): Buffer =>
  Buffer.concat([
    Buffer.of(key.startsWith('stream') ? STREAM : STRING),
    Buffer.from(`${write}`),
    Buffer.alloc(10),
  ]);

/** By `database key`. */
type Data = Map<string, number>;

function keysByDatabase(data: Data): Map<number, Key[]> {
  const keys = new Map<number, Key[]>();
  for (const [database, key] of Array.from(data.keys(), (name) => name.split(' ')))
    addTo(keys, Number(database), key as Key);
  return keys;
}

export class ScanScene {
  readonly source: Data = new Map();
  readonly target: Data = new Map();
  readonly libraries = { source: [] as readonly string[], target: [] as readonly string[] };
  readonly random: Prng;
  /** How many writes the source has done, and how many keys were written to the target. */
  writes = 0;
  copies = 0;
  reports: ScanSource['reports'] = 'not-groups';
  /** Thrown by the next write to the target. */
  refusal: Error | undefined;
  #turns = 0;
  #link: { readonly listener: Listener; readonly unheard: (Key | undefined)[] } | undefined;

  constructor(seed: number) {
    this.random = prng(seed);
  }

  readonly world = {
    monotonicMs: (): number => this.#turns,
    sleep: (): Promise<void> => this.pass(),
  };

  /** Lets others run, now and then for long. A report may arrive meanwhile. */
  async pass(): Promise<void> {
    for (let left = below(this.random, below(this.random, 8) === 0 ? 200 : 5); left >= 0; left -= 1)
      await undefined;
    this.#turns += 1;
    if (this.#turns > TURNS_MAX) throw new Error('the mover does not come to an end');
    this.#deliver(below(this.random, 3));
  }

  write(database: number, key: string, how: 'set' | 'delete' | 'unreported' = 'set'): void {
    this.writes += 1;
    if (how === 'delete') this.source.delete(`${database} ${key}`);
    else this.source.set(`${database} ${key}`, this.writes);
    if (how !== 'unreported' && this.reports !== 'none') this.#link?.unheard.push(key as Key);
  }

  flush(): void {
    this.source.clear();
    this.#link?.unheard.push(undefined);
  }

  /** The reports on their way are lost. */
  cut(): void {
    this.#link = undefined;
  }

  readonly open: OpenEnds = async (listener, signal) => {
    await this.pass();
    const link = { listener, unheard: [] };
    this.#link = link;
    const step = async (): Promise<void> => {
      await this.pass();
      if (signal.aborted) throw new AbortedError(true);
      if (this.#link !== link) throw new UnreachableError('the link was cut');
    };
    return { source: this.#source(step), target: this.#target(step) };
  };

  #source(step: () => Promise<void>): Ends['source'] {
    const { source } = this;
    const found = (database: number, key: Key): RemoteKey => {
      const write = source.get(`${database} ${key}`);
      return {
        key,
        value: write === undefined ? undefined : { payload: payloadOf(key, write), expiresAtMs: undefined },
      };
    };
    return {
      ...this.#end(source, step),
      reports: this.reports,
      flush: () => step().then(() => this.#deliver(Infinity)),
      missing: (database, keys) => step().then(() => keys.filter((key) => !source.has(`${database} ${key}`))),
      async *read(database, keys) {
        await step();
        yield keys.map((key) => found(database, key));
      },
      catalog: () => step().then(() => []),
      libraries: () => step().then(() => this.libraries.source),
    };
  }

  #target(step: () => Promise<void>): Ends['target'] {
    return {
      ...this.#end(this.target, step),
      write: async (database, found) => {
        await step();
        if (this.refusal !== undefined) throw this.refusal;
        this.copies += found.length;
        for (const { key, value } of found)
          if (value === undefined || !('payload' in value)) this.target.delete(`${database} ${key}`);
          else this.target.set(`${database} ${key}`, Number(value.payload.subarray(1, -10).toString()));
        await step();
      },
      setLibraries: (texts) => step().then(() => void (this.libraries.target = texts)),
      setCatalog: step,
      check: step,
    };
  }

  /** Its scan gives some keys twice, and none that has come since its start. */
  #end(data: Data, step: () => Promise<void>): Pick<ScanSource, 'counts' | 'scan'> {
    const { random } = this;
    return {
      async counts() {
        await step();
        return new Map(
          Array.from(keysByDatabase(data), ([number, { length }]) => [number, { keys: length, expiring: 0 }]),
        );
      },
      async *scan(database) {
        const keys = keysByDatabase(data).get(database) ?? [];
        for (let from = 0; from < keys.length; from += 1 + below(random, 3)) {
          await step();
          yield keys.slice(from, from + 3).filter((key) => data.has(`${database} ${key}`));
        }
      },
    };
  }

  #deliver(count: number): void {
    const link = this.#link;
    for (const key of link?.unheard.splice(0, count) ?? [])
      if (key === undefined) link?.listener.missed();
      else link?.listener.changed(key);
  }
}
