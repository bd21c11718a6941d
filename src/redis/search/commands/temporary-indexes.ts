/**
 * The segments that transactions and scripts build for schemas that are not committed yet. They are kept until the
 * next tick at most, so that later searches of a transaction can reuse their docs. These are all provisional, each
 * for one version of a document, so they stay valid whatever is written or rolled back.
 */
import { Segment } from '../index/segment.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import type { IndexSchema } from '../schema/index-schema.ts';

export class TemporaryIndexes {
  readonly #pool: MemoryPool;
  readonly #byName = new Map<string, { readonly record: Buffer; readonly segment: Segment }>();

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  /** `record` is the stored form of the schema. */
  segmentOf(schema: IndexSchema, record: Buffer): Segment {
    const known = this.#byName.get(schema.name);
    if (known?.record.equals(record) === true && known.segment.broken === undefined) return known.segment;
    this.delete(schema.name);
    const segment = new Segment(schema, this.#pool);
    this.#byName.set(schema.name, { record: Buffer.from(record), segment });
    return segment;
  }

  delete(name: string): void {
    this.#byName.get(name)?.segment.close();
    this.#byName.delete(name);
  }

  clear(): void {
    for (const name of this.#byName.keys()) this.delete(name);
  }
}
