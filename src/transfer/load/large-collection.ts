/**
 * Stores a collection or a string that is too large for one write.
 *
 *     each part  ─► RPUSH, HSET, SADD, ZADD or SETRANGE, to a temporary key in the same slot
 *     at the end ─► does it have all elements? ─► RENAME, or RENAMENX to keep what is there
 *
 * Invariant: the real key holds either the complete collection or its previous value. So an interrupted load can start
 * over, with a new temporary key. An abandoned temporary key expires within a day.
 */
import { randomBytes } from 'node:crypto';

import type { TypeDescriptor } from '../../redis/datatypes/descriptor.ts';
import { type RecordContents, decodeContents } from '../../redis/keyspace/record.ts';
import type { DumpRecord } from '../../redis/dumps/reader.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Slot } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { OK, type Reply } from '../../common/reply.ts';
import { slotOf } from '../../common/slot.ts';
import { PART_BYTES_MAX } from '../../common/limits.ts';
import { RefusedError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import { TEXTS_MAX } from '../parts.ts';
import { typeOfRecord } from '../../redis/datatypes/table.ts';

const DAY_MS = 24 * 60 * 60 * 1_000;

/** How far the cluster's clock may be ahead of ours. */
const SKEW_MS = 60_000;

/** How much of a key's name is included in the name of its temporary key. */
const NAME_BYTES_MAX = 64;

/** Whether the record is a JSON document. A document always comes in one record, and is stored by one write. */
export const isOneText = ({
  value = EMPTY,
  isCollection,
}: Partial<Pick<DumpRecord, 'value' | 'isCollection'>>): boolean =>
  isCollection === true && typeOfRecord(value)?.asText !== undefined;

/** Whether the record belongs to a value that is too large for one write. */
export const isPart = ({
  value = EMPTY,
  isCollection = false,
  goesOn,
  isRest,
}: Partial<Pick<DumpRecord, 'value' | 'isCollection' | 'goesOn' | 'isRest'>>): boolean =>
  goesOn === true ||
  isRest === true ||
  (value.length > PART_BYTES_MAX && !isOneText({ value, isCollection }));

/** A larger RESTORE would block the owner for over 50 ms. */
const RESTORED_BYTES_MAX = 2 << 20;

/** Whether a collection fits in one write, but would be so slow to RESTORE that it should be stored in steps. */
export function isHeavy({ value, isCollection }: Pick<KeyRecord, 'value' | 'isCollection'>): boolean {
  const type = isCollection === true && value.length > TEXTS_MAX ? typeOfRecord(value) : undefined;
  if (type === undefined || type.asText !== undefined) return false;
  if (value.length > RESTORED_BYTES_MAX) return true;
  return (decodeContents(type.layout, value)?.texts.length ?? 0) > TEXTS_MAX;
}

export interface Destination {
  /** A key's slot at the destination; by default, Redis' slot. */
  readonly slotOf?: typeof slotOf;
  readonly send: (args: Args) => Promise<Reply>;
  /** If true, an existing key is not overwritten. */
  readonly keeps: boolean;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
}

export class LargeCollection {
  readonly #to: Destination;
  readonly #key: Buffer;
  readonly #beside: Buffer;
  #count = 0;
  /**
   * Counts the hash fields that may expire during the load, by expiry time in buckets of `SKEW_MS`. If all its fields
   * expire, the temporary key disappears, and the next write recreates it.
   */
  readonly #expiringIn = new Map<number, number>();
  /** Whether the key exists already, and is left as it is. Undefined until the first part. */
  #isKept: boolean | undefined;
  #mayExpire = true;

  constructor(key: Buffer, to: Destination) {
    this.#key = key;
    this.#to = to;
    this.#beside = keyBeside(key, randomBytes(8).toString('hex'), to.slotOf);
  }

  /**
   * Stores the next part; the previous call must have finished. The last part resolves with undefined if the key
   * already existed and was kept.
   */
  async add(record: KeyRecord): Promise<Reply> {
    const { send, keeps } = this.#to;
    this.#isKept ??= keeps && (await send(['EXISTS', this.#key])) === 1;
    if (this.#isKept) return record.goesOn === true ? OK : undefined;
    const type = typeOfRecord(record.value);
    const part = type && decodeContents(type.layout, record.value);
    invariant(type !== undefined && part !== undefined, 'a record is whole');
    // All fields of a part may have expired before an export.
    if (part.texts.length > 0) await this.#store(type, part);
    return record.goesOn === true ? OK : this.#finish(type, record.expiresAtMs);
  }

  /**
   * Stores a single-record collection in steps. Falls back to `instead` if a step is refused, or an element is missing
   * at the end.
   */
  async addWhole(record: KeyRecord, instead: () => Promise<Reply>): Promise<Reply> {
    const clear = (): Promise<Reply> => this.#to.send(['DEL', this.#beside]);
    let mayClear = false;
    this.#mayExpire = false;
    try {
      await clear();
      mayClear = true;
      return await this.add(record);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      if (mayClear) await clear();
      return instead();
    }
  }

  async #store({ name, restore, hasTimes }: TypeDescriptor, part: RecordContents): Promise<void> {
    const { send } = this.#to;
    // Set the temporary key's TTL only while a write may have created the key, that is, until the key holds an
    // unexpired element. If the TTL is missing later, the key must have been evicted.
    const earlier = { count: this.#count, times: new Map(this.#expiringIn) };
    const mayGo = (): boolean => earlier.count <= this.#expiredOf(earlier.times) && this.#mayBeGone;
    if (hasTimes === true && this.#mayExpire) this.#noteTimes(part.scores);
    for (const { args, added } of restore.commands(this.#beside, part)) {
      const reply = await send(args);
      if (mayGo()) await send(['PEXPIRE', this.#beside, `${DAY_MS}`]);
      // Use the length that SETRANGE returns: a string may have zeros between two parts, which neither part contains.
      this.#count = name === 'string' ? Number(reply) : this.#count + added;
    }
  }

  #noteTimes(times: readonly number[]): void {
    const now = this.#to.wallMs();
    for (const time of times) {
      if (time === NEVER || time > now + DAY_MS) continue;
      const period = Math.floor(Math.max(time, now) / SKEW_MS);
      this.#expiringIn.set(period, (this.#expiringIn.get(period) ?? 0) + 1);
    }
  }

  /** How many fields may have expired by now. */
  #expiredOf(times: ReadonlyMap<number, number>): number {
    const last = this.#to.wallMs() / SKEW_MS + 1;
    return [...times].reduce((sum, [period, count]) => sum + (period <= last ? count : 0), 0);
  }

  get #mayBeGone(): boolean {
    return this.#count <= this.#expiredOf(this.#expiringIn);
  }

  async #finish({ restore, keepsEmpty }: TypeDescriptor, expiresAtMs: number | undefined): Promise<Reply> {
    const { send, wallMs } = this.#to;
    const count = await send([restore.count, this.#beside]);
    if (
      typeof count !== 'number' ||
      count > this.#count ||
      count < this.#count - this.#expiredOf(this.#expiringIn)
    )
      throw new RefusedError('ERR', `not all of its ${this.#count} elements were there at the end`);
    if (count === 0 && !keepsEmpty) return OK;
    // Detect eviction by the missing TTL: a later SETRANGE recreates an evicted string at full length, so the count
    // would not show it.
    if ((await send(['PTTL', this.#beside])) === -1)
      throw new RefusedError('ERR', 'it was evicted before all its parts were stored');
    if (expiresAtMs === undefined) await send(['PERSIST', this.#beside]);
    else if (expiresAtMs > wallMs()) await send(['PEXPIREAT', this.#beside, `${expiresAtMs}`]);
    else return send(['DEL', this.#beside]);
    if ((await this.#rename(expiresAtMs)) !== 0) return OK;
    await send(['DEL', this.#beside]);
    return undefined;
  }

  /** Renames the temporary key. It is no error if the key, or its last fields, have just expired. */
  async #rename(expiresAtMs = Infinity): Promise<Reply> {
    const { send, keeps, wallMs } = this.#to;
    try {
      return await send([keeps ? 'RENAMENX' : 'RENAME', this.#beside, this.#key]);
    } catch (error) {
      const mayHaveExpired =
        error instanceof RefusedError &&
        ((this.#count > 0 && this.#mayBeGone) || expiresAtMs <= wallMs() + SKEW_MS);
      if (mayHaveExpired && (await send(['EXISTS', this.#beside])) === 0) return OK;
      throw error;
    }
  }
}

/** For each slot found so far, a number whose digits hash to it, and the next number to try. */
const tags = { bySlot: new Map<Slot, number>(), next: 0 };

function tagIn(slot: Slot): number {
  for (; ; tags.next += 1) {
    const tag = tags.bySlot.get(slot);
    if (tag !== undefined) return tag;
    tags.bySlot.set(slotOf(`${tags.next}`), tags.next);
  }
}

/** A temporary key in the same slot as `key`, with a self-explanatory name. */
export function keyBeside(key: Buffer, id: string, slotThere = slotOf): Buffer {
  const name = key.toString('latin1');
  const slot = slotThere(name);
  const nameWith = (ending: string): string =>
    `${name.slice(0, NAME_BYTES_MAX)} (part of a restore: ${id} ${ending})`;
  const tagged = nameWith(`{${tagIn(slot)}}`);
  if (slotThere(tagged) === slot) return Buffer.from(tagged, 'latin1');
  // A brace in the key's name hides that tag. A search takes about as many tries as there are slots.
  for (let tries = 0; ; tries += 1) {
    const plain = nameWith(`${tries}`);
    // A slot rule may give all such names one wrong slot. A tag overrides that rule.
    const beside = [slot, slotOf(plain)].includes(slotThere(plain)) ? plain : `{${tries}}${plain}`;
    if (slotThere(beside) === slot) return Buffer.from(beside, 'latin1');
  }
}
