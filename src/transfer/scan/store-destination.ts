/**
 * A Redis or Piazza as the target of a migration that scans and copies keys. A `Writer` for that kind of server sends
 * the commands.
 */
import type { Key } from '../../common/ids.ts';
import { dumpOf } from '../../redis/frontend/scripting/library-dump.ts';
import { RefusedError } from '../../client/errors.ts';
import { codeOf, detailOf } from '../../client/retry.ts';
import type { Args } from '../../client/args.ts';
import type { Keyspace } from '../remote/keyspace.ts';
import type { RemoteStore } from '../remote/store.ts';
import type { RemoteKey } from '../remote/values.ts';
import { keyText } from '../key-text.ts';
import type { Destination, Pages } from './endpoints.ts';
import { type Dialect, replacementOf } from './replacing.ts';
import { type CatalogItem, ALL_INDEXES, isUnread } from '../../redis/dumps/indexes/catalog-item.ts';
import { SKIP_ADVICE, withoutSkipped } from '../indexes/compatibility.ts';
import { changesBetween } from '../indexes/differences.ts';
import { refusalText } from '../indexes/loading.ts';
import type { IsSkipped } from '../skipped-keys.ts';

export interface KeyCommand {
  readonly key: Key;
  readonly args: Args;
}

export interface Writer {
  readonly dialect: Dialect;
  /** The commands on each key run in order. @throws RefusedError that names the key if a command fails. */
  send(database: number, commands: readonly KeyCommand[]): Promise<void>;
  /** Replaces all libraries with those in a FUNCTION DUMP payload. */
  restoreFunctions(dump: Buffer): Promise<void>;
  /** Runs a command on a search index. Returns the error reply, or undefined on success. */
  changeIndex(command: readonly Buffer[]): Promise<string | undefined>;
  /** @throws RefusedError if the store has lost keys. */
  check(): Promise<void>;
}

export class StoreDestination implements Destination {
  readonly #store: RemoteStore;
  readonly #writer: Writer;
  /** The target keeps its own indexes of the names that `--skip-index` matches. */
  readonly #isIndexSkipped: IsSkipped;
  /** The search indexes and aliases as last copied. Remembered because a Redis may be unable to list its aliases. */
  #copied: readonly CatalogItem[] = [];

  constructor(store: RemoteStore, writer: Writer, isIndexSkipped: IsSkipped = () => false) {
    this.#isIndexSkipped = isIndexSkipped;
    this.#store = store;
    this.#writer = writer;
  }

  counts(): Promise<Keyspace> {
    return this.#store.counts();
  }

  scan(database: number): Pages {
    return this.#store.scan(database);
  }

  async write(database: number, found: readonly RemoteKey[]): Promise<void> {
    const writer = this.#writer;
    const all = found.map((one) => ({ key: one.key, ...replacementOf(database, one, writer.dialect) }));
    const inSteps = async (key: Key, steps: AsyncIterable<readonly Args[]>): Promise<void> => {
      for await (const step of steps)
        await writer.send(
          database,
          step.map((args) => ({ key, args })),
        );
    };
    await Promise.all([
      writer.send(
        database,
        all.filter((one) => 'args' in one),
      ),
      ...all.filter((one) => 'steps' in one).map(({ key, steps }) => inSteps(key, steps)),
    ]);
  }

  async setLibraries(texts: readonly string[]): Promise<void> {
    const before = await this.#store.libraries();
    if (JSON.stringify(before ?? []) !== JSON.stringify(texts))
      await this.#writer.restoreFunctions(dumpOf(texts));
  }

  async setCatalog(items: readonly CatalogItem[]): Promise<void> {
    const before = await this.#store.catalog([...this.#copied, ...items]);
    // If the target does not list its indexes, assume that it has what was last copied.
    const isHidden = before.some((item) => isUnread(item) && item.name === ALL_INDEXES);
    const present = isHidden ? this.#copied : withoutSkipped(before, this.#isIndexSkipped);
    for (const command of changesBetween(present, items, this.#store.isPiazza)) {
      const error = await this.#writer.changeIndex(command);
      if (error !== undefined)
        throw new RefusedError(
          codeOf(error),
          `at the target, ${refusalText(command, error)}; ${SKIP_ADVICE}`,
        );
    }
    this.#copied = items;
  }

  async check(): Promise<void> {
    await Promise.all([this.#store.check(), this.#writer.check()]);
  }
}

/** The error of a command that the target has refused. */
export const notStored = (database: number, { key, args }: KeyCommand, error: string): RefusedError =>
  new RefusedError(
    codeOf(error),
    `the target refuses ${String(args[0])} of ${keyText(database, key)}: ${detailOf(error).replace(/,? with args beginning.*/s, '')}`,
  );
