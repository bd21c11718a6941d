/**
 * Stores a collection that is too large for one write.
 *
 *     each part  ─► RPUSH, HSET, SADD or ZADD, to a key beside its own, in the same slot
 *     at the end ─► does it have all elements? ─► RENAME, or RENAMENX to keep what is there
 *
 * Invariant: a key has the whole collection, or what it had before. So whoever is interrupted can begin anew, with another key
 * beside it. What the first one has left expires within a day.
 */
import { randomBytes } from 'node:crypto';

import { checksum } from '../../../common/util/checksum.ts';
import { type CollectionType, decodeCollection } from '../../../redis/types/collection.ts';
import type { DumpRecord } from '../../../redis/rdb/reader.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { invariant } from '../../../common/invariant.ts';
import type { KeyRecord } from '../../../common/key-record.ts';
import { OK, type Reply } from '../../../common/reply.ts';
import { slotOf } from '../../../common/slot.ts';
import { VALUE_BYTES_MAX } from '../../../redis/commands/limits.ts';
import { doubleText } from '../../../redis/lua/numbers.ts';
import { RefusedError } from '../../errors.ts';
import type { Words } from '../../words.ts';
import type { Context } from '../commands/command.ts';
import { clusterSupports } from './level.ts';

/** Other clients wait while a slave adds so much. */
const [ELEMENTS_MAX, BYTES_MAX] = [4_096, 1 << 20];

const DAY_MS = 24 * 60 * 60 * 1_000;

/** So much of its name is in that of the key beside it. */
const NAME_BYTES_MAX = 64;

const words: Readonly<Record<CollectionType, { readonly add: string; readonly count: string }>> = {
  list: { add: 'RPUSH', count: 'LLEN' },
  hash: { add: 'HSET', count: 'HLEN' },
  set: { add: 'SADD', count: 'SCARD' },
  zset: { add: 'ZADD', count: 'ZCARD' },
};

/** Whether the cluster takes collections that are too large for one write. */
export const takesLarge = (context: Context): Promise<boolean> =>
  clusterSupports(context, 'paged-collections');

/** Whether one write cannot store all of it. */
export const isPart = ({
  value = EMPTY,
  goesOn,
  isRest,
}: Partial<Pick<DumpRecord, 'value' | 'goesOn' | 'isRest'>>): boolean =>
  goesOn === true || isRest === true || value.length > VALUE_BYTES_MAX;

export interface Destination {
  readonly send: (words: Words) => Promise<Reply>;
  /** A key that is there already stays as it is. */
  readonly keeps: boolean;
  /** Milliseconds since 1970. */
  readonly wallMs: () => number;
}

export class LargeCollection {
  readonly #to: Destination;
  readonly #key: Buffer;
  readonly #beside: Buffer;
  #count = 0;
  #isKept = false;

  constructor(key: Buffer, to: Destination) {
    this.#key = key;
    this.#to = to;
    this.#beside = keyBeside(key, randomBytes(8).toString('hex'));
  }

  /** To be called for each part in turn, when the one before is stored. Gives undefined if the key was there, and was kept. */
  async add(record: KeyRecord): Promise<Reply> {
    const { send, keeps } = this.#to;
    if (this.#count === 0 && keeps) this.#isKept = (await send(['EXISTS', this.#key])) === 1;
    if (this.#isKept) return record.goesOn === true ? OK : undefined;
    const { type, elements } = elementsOf(record.value);
    for (const run of runsOf(elements)) {
      await send([words[type].add, this.#beside, ...run.flat()]);
      if (this.#count === 0) await send(['PEXPIRE', this.#beside, `${DAY_MS}`]);
      this.#count += run.length;
    }
    return record.goesOn === true ? OK : this.#finish(type, record.expiresAtMs);
  }

  async #finish(type: CollectionType, expiresAtMs: number | undefined): Promise<Reply> {
    const { send, keeps, wallMs } = this.#to;
    const count = await send([words[type].count, this.#beside]);
    if (count !== this.#count)
      throw new RefusedError('ERR', `not all of its ${this.#count} elements were there at the end`);
    if (expiresAtMs === undefined) await send(['PERSIST', this.#beside]);
    else if (expiresAtMs > wallMs()) await send(['PEXPIREAT', this.#beside, `${expiresAtMs}`]);
    else return send(['DEL', this.#beside]);
    const isMoved = await send([keeps ? 'RENAMENX' : 'RENAME', this.#beside, this.#key]);
    if (isMoved !== 0) return OK;
    await send(['DEL', this.#beside]);
    return undefined;
  }
}

/** A key in the same slot, whose name says what it is. */
export function keyBeside(key: Buffer, id: string): Buffer {
  const name = key.toString('latin1');
  const slot = slotOf(name);
  for (let tries = 0; ; tries += 1) {
    const beside = `${name.slice(0, NAME_BYTES_MAX)} (part of a restore: ${id} ${tries})`;
    if (slotOf(beside) === slot) return Buffer.from(beside, 'latin1');
  }
}

type Element = readonly (Buffer | string)[];

interface Elements {
  readonly type: CollectionType;
  /** Each as the command that adds it takes it. */
  readonly elements: readonly Element[];
}

function elementsOf(record: Buffer): Elements {
  const collection = decodeCollection(record);
  invariant(collection !== undefined, 'a record is whole');
  const { type, texts, scores } = collection;
  if (type === 'list') return { type, elements: texts.map((text) => [text]) };
  const names = type === 'hash' ? texts.filter((_, index) => index % 2 === 0) : texts;
  const elementAt = (name: Buffer, index: number): Element => {
    if (type === 'hash') return [name, texts[2 * index + 1] ?? EMPTY];
    return type === 'set' ? [name] : [scoreText(scores[index] ?? 0), name];
  };
  // Slaves keep them in this order. So a command changes few of their pages, and not nearly all.
  const placed = names.map((name, index) => ({ place: checksum(name), element: elementAt(name, index) }));
  placed.sort((one, other) => one.place - other.place);
  return { type, elements: placed.map(({ element }) => element) };
}

/** JavaScript writes any other number in fewer digits that mean the same, and much faster. */
const scoreText = (score: number): string =>
  Number.isFinite(score) && score !== 0 ? String(score) : doubleText(score);

/** As many elements as go into one command. */
function* runsOf(elements: readonly Element[]): Generator<readonly Element[]> {
  let run: Element[] = [];
  let bytes = 0;
  for (const element of elements) {
    const size = element.reduce((sum, { length }) => sum + length, 0);
    if (run.length > 0 && (run.length >= ELEMENTS_MAX || bytes + size > BYTES_MAX)) {
      yield run;
      [run, bytes] = [[], 0];
    }
    run.push(element);
    bytes += size;
  }
  yield run;
}
