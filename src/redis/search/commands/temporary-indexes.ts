/**
 * The contents that transactions and scripts build for definitions that are not committed yet. They are kept until the
 * next tick at most, so that later searches of a transaction can reuse their rows. These are all provisional, each
 * for one version of a document, so they stay valid whatever is written or rolled back.
 */
import { Contents } from '../index/contents.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import type { Definition } from '../definition/definition.ts';

export class TemporaryIndexes {
  readonly #pool: MemoryPool;
  readonly #byName = new Map<string, { readonly record: Buffer; readonly contents: Contents }>();

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  /** `record` is the stored form of the definition. */
  contentsOf(definition: Definition, record: Buffer): Contents {
    const known = this.#byName.get(definition.name);
    if (known?.record.equals(record) === true && known.contents.broken === undefined) return known.contents;
    this.delete(definition.name);
    const contents = new Contents(definition, this.#pool);
    this.#byName.set(definition.name, { record: Buffer.from(record), contents });
    return contents;
  }

  delete(name: string): void {
    this.#byName.get(name)?.contents.memory.close();
    this.#byName.delete(name);
  }

  clear(): void {
    for (const name of this.#byName.keys()) this.delete(name);
  }
}
