/**
 * What a cluster must hold: keys of all types, small and paged, expiring and deleted, and every change that was acknowledged.
 *
 * After a write with an unknown outcome a key may hold either content, and is not written again until a read has told which.
 */
import type { Address } from '../../../src/common/address.ts';
import { below, type Prng } from '../../../src/common/util/prng.ts';
import type { Answer } from '../../judge/history.ts';
import { oneOf } from '../damage.ts';
import {
  type Content,
  type KeyType,
  keyTypes,
  numbersOf,
  roundedExpiry,
  textsIn,
  TYPE_NAMES,
  type TypeName,
} from './ledger-keys.ts';
import { askAll, type Command } from './pipeline.ts';

export interface Entry {
  readonly key: string;
  readonly type: TypeName;
  readonly use: 'cold' | 'hot' | 'paged';
  content: Content;
  /** What it holds if the last write took effect, while that is not known. */
  perhaps: Content | undefined;
  changedAt: number;
}

/** What a read of some entries came to. */
export interface Reading {
  readonly wrong: readonly { readonly entry: Entry; readonly why: string }[];
  readonly unanswered: readonly { readonly entry: Entry; readonly why: string }[];
}

/** For each type. */
const KEYS = { cold: 70, hot: 10, paged: 1 } as const;

/** Above the 4 KiB from which a collection is paged, and the 16 KiB for a string. */
const pagedElementsOf = (type: TypeName): number => (type === 'string' ? 900 : 300);

const SMALL_ELEMENTS_MAX = 8;
const WRITES_AT_ONCE = 4;
const DAY_MS = 24 * 3_600_000;
const SHOWN_MAX = 100;

const sizeOf = ({ from, to }: Content): number => to - from;

export const isPresent = (content: Content): boolean => sizeOf(content) > 0;

export const contentsOf = ({ content, perhaps }: Entry): readonly Content[] =>
  perhaps === undefined ? [content] : [content, perhaps];

export class Ledger {
  readonly entries: readonly Entry[];
  acknowledged = 0;
  readonly #hot: readonly Entry[];
  readonly #random: Prng;

  constructor(random: Prng) {
    this.#random = random;
    this.entries = (['cold', 'paged', 'hot'] as const).flatMap((use) =>
      TYPE_NAMES.flatMap((type) => Array.from({ length: KEYS[use] }, (_, at) => entryOf(use, type, at))),
    );
    this.#hot = this.entries.filter(({ use }) => use !== 'cold');
  }

  /** Into an empty cluster that is well. Some keys get a time to live, and some are deleted again. */
  async fill(address: Address): Promise<void> {
    const commands = this.entries.flatMap((entry, at) => {
      const { key, type, use } = entry;
      const to = use === 'paged' ? pagedElementsOf(type) : 1 + below(this.#random, SMALL_ELEMENTS_MAX);
      entry.content = { from: 0, to };
      const numbers = numbersOf(entry.content);
      // A string is paged when a part of it changes.
      const adds = [numbers.slice(0, 1), numbers.slice(1)]
        .filter(({ length }) => length > 0)
        .flatMap((some) => keyTypes[type].add(key, some));
      const more = [this.#expiry(entry), deletion(entry)][use === 'paged' ? -1 : at % 6];
      entry.content = more?.content ?? entry.content;
      return more === undefined ? adds : [...adds, more.command];
    });
    const failed = (await askAll(address, commands)).find(({ kind }) => kind !== 'answer');
    if (failed !== undefined) throw new Error(`the ledger could not be written: ${JSON.stringify(failed)}`);
  }

  /** A few changes, most of them to hot keys. */
  async write(address: Address): Promise<void> {
    const drawn = Array.from({ length: WRITES_AT_ONCE }, (_, at) =>
      oneOf(at === 0 && below(this.#random, 4) === 0 ? this.entries : this.#hot, this.#random),
    );
    const changes = [...new Set(drawn)]
      .filter(({ perhaps }) => perhaps === undefined)
      .map((entry) => ({ entry, ...this.#changeOf(entry) }));
    const heard = await askAll(
      address,
      changes.map(({ command }) => command),
    );
    for (const [at, { entry, content }] of changes.entries()) {
      const kind = heard[at]?.kind;
      if (kind === 'refused') continue;
      entry[kind === 'answer' ? 'content' : 'perhaps'] = content;
      entry.changedAt = performance.now();
      this.acknowledged += Number(kind === 'answer');
    }
  }

  #changeOf(entry: Entry): Change {
    const { key, content, use } = entry;
    const type: KeyType = keyTypes[entry.type];
    const chance = below(this.#random, 10);
    if (chance === 0 && use !== 'paged') return deletion(entry);
    if (chance === 1 && isPresent(content)) return this.#expiry(entry);
    if (chance < 6 && sizeOf(content) > 1 && type.removeFirst !== undefined)
      return {
        command: type.removeFirst(key, content.from),
        content: { ...content, from: content.from + 1 },
      };
    const [command = []] = type.add(key, [content.to]);
    return { command, content: { ...content, to: content.to + 1 } };
  }

  #expiry({ key, content }: Entry): Change {
    const expiresAt = roundedExpiry(Date.now() + DAY_MS + below(this.#random, DAY_MS));
    return { command: ['PEXPIREAT', key, `${expiresAt}`], content: { ...content, expiresAt } };
  }

  /** Reads each of them once. `settles`: what is found counts from now on, so no write may still be under way. */
  async read(
    address: Address,
    entries: readonly Entry[],
    how: 'looks' | 'settles' | 'replica',
  ): Promise<Reading> {
    const greeting: readonly Command[] = how === 'replica' ? [['READONLY']] : [];
    const reads = entries.flatMap(({ key, type }) => [keyTypes[type].read(key), ['PEXPIRETIME', key]]);
    const heard = (await askAll(address, [...greeting, ...reads])).slice(greeting.length);
    const reading = { wrong: [] as Reading['wrong'][number][], unanswered: [] as Reading['wrong'][number][] };
    for (const [at, entry] of entries.entries()) {
      const both = heard.slice(2 * at, 2 * at + 2);
      const [why] = both.flatMap((one) => (one.kind === 'answer' ? [] : [one.why]));
      const [value = null, expiry = null] = both.map((one) => (one.kind === 'answer' ? one.answer : null));
      if (why !== undefined) {
        reading[why.startsWith('WRONGTYPE') ? 'wrong' : 'unanswered'].push({ entry, why });
        continue;
      }
      const found = foundText(entry, value, expiry);
      const content = contentsOf(entry).find((one) => dueText(entry, one) === found);
      if (content === undefined)
        reading.wrong.push({ entry, why: difference(dueText(entry, entry.content), found) });
      else if (how === 'settles') Object.assign(entry, { content, perhaps: undefined });
    }
    return reading;
  }
}

interface Change {
  readonly command: Command;
  readonly content: Content;
}

const entryOf = (use: Entry['use'], type: TypeName, at: number): Entry => ({
  key: `${use}:${type}:${at}`,
  type,
  use,
  content: { from: 0, to: 0 },
  perhaps: undefined,
  changedAt: performance.now(),
});

const deletion = ({ key, content: { to } }: Entry): Change => ({
  command: ['DEL', key],
  content: { from: to, to },
});

function foundText({ type }: Entry, value: Answer, expiry: Answer): string {
  const { order = (texts) => texts }: KeyType = keyTypes[type];
  return `${order(textsIn(value)).join(' ') || 'nothing'}, expiry ${roundedExpiry(Number(expiry))}`;
}

const dueText = ({ key, type }: Entry, content: Content): string =>
  isPresent(content)
    ? `${keyTypes[type].texts(key, numbersOf(content)).join(' ')}, expiry ${content.expiresAt ?? -1}`
    : 'nothing, expiry -2';

/** Both, from shortly before the first place where they differ. */
function difference(due: string, found: string): string {
  const at = [...due].findIndex((letter, place) => letter !== found[place]);
  const from = Math.max(0, at - SHOWN_MAX / 2);
  const part = (text: string): string => `${from > 0 ? '…' : ''}${text.slice(from, from + SHOWN_MAX)}`;
  return `holds "${part(found)}" instead of "${part(due)}"`;
}
