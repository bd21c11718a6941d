/**
 * Keys that one transaction creates, and one may delete, and the commands that tell whether they exist. For the judge, both
 * writes append to the key's list. So a key that exists has one id, and a missing key has none or two.
 */
import type { Answer } from '../../judge/history.ts';
import type { Lists, Transaction } from '../../judge/serializability.ts';
import { type Encoding, type Form, foundIn, type Intent, tokenOf } from './append-forms.ts';
import { type Command, multi } from './clients.ts';

export const BRIEF = ':brief';

const PATTERN = `*${BRIEF}`;
const LISTING_SCRIPT = "return {redis.call('APPEND', KEYS[1], ARGV[1]), redis.call('KEYS', ARGV[2])}";

export class BriefKeys {
  /** The ids of each key's writers, whether they took effect or not. */
  readonly #writers = new Map<string, number[]>();
  readonly #acknowledged = new Set<string>();

  get keys(): readonly string[] {
    return [...this.#writers.keys()];
  }

  /** Only a key whose creation is acknowledged may be deleted. */
  acknowledge(keys: readonly string[]): void {
    for (const key of keys) this.#acknowledged.add(key);
  }

  /** `values`: those of `keys` in the end. */
  listsOf(values: Answer): Lists {
    return new Map(
      [...this.#writers].map(([key, ids], at) => {
        const ifMissing = ids.length === 2 ? ids : [];
        return [key, values[at] === null ? ifMissing : [Number.parseInt(values[at], 10)]];
      }),
    );
  }

  readonly creating: Form = ({ id, keys }) => {
    for (const key of keys) this.#writers.set(key, [id]);
    return {
      commands: [[id % 3 === 0 ? 'MSETNX' : 'MSET', ...keys.flatMap((key) => [key, tokenOf(id)])]],
      appends: keys,
      readsIn: (answer) => (answer === 0 ? [[keys[0], NaN]] : []),
    };
  };

  readonly deleting: Form = ({ id, keys }) => {
    for (const key of keys) this.#writers.get(key).push(id);
    return {
      commands: [[id % 3 === 0 ? 'UNLINK' : 'DEL', ...keys]],
      appends: keys,
      readsIn: (count) => (count === keys.length ? [] : [[keys[0], NaN]]),
    };
  };

  /** Each key is named twice as often as the one before, so the count has a bit for each. */
  readonly counting: Form = ({ keys }) => {
    const readsOf = this.#reader();
    return {
      commands: [['EXISTS', ...keys.flatMap((key, at) => Array<string>(1 << at).fill(key))]],
      appends: [],
      readsIn: (count) =>
        readsOf(
          keys,
          keys.filter((_, at) => ((Number(count) >> at) & 1) === 1),
        ),
    };
  };

  readonly listing: Form = () => {
    const readsOf = this.#reader();
    return { commands: [['KEYS', PATTERN]], appends: [], readsIn: (found) => readsOf(this.keys, found) };
  };

  readonly listingInMulti: Form = (intent) =>
    this.#listingBesideAppend(
      intent,
      multi(['APPEND', intent.keys[0], tokenOf(intent.id)], ['KEYS', PATTERN]),
    );

  readonly listingInScript: Form = (intent) =>
    this.#listingBesideAppend(intent, [
      ['EVAL', LISTING_SCRIPT, 1, intent.keys[0], tokenOf(intent.id), PATTERN],
    ]);

  #listingBesideAppend({ keys: [key] }: Intent, commands: readonly Command[]): Encoding {
    const readsOf = this.#reader();
    return {
      commands,
      appends: [key],
      readsIn: (answer) => [[key, foundIn(answer[0])], ...readsOf(this.keys, answer[1])],
    };
  }

  /** A missing key tells nothing if both its writes ran beside the read. */
  #reader(): (keys: readonly string[], found: Answer) => Transaction['reads'] {
    const created = new Set(this.#acknowledged);
    return (keys, found) =>
      keys.flatMap((key): Transaction['reads'] => {
        if ([found].flat().includes(key)) return [[key, 1]];
        if (created.has(key)) return [[key, 2]];
        return this.#writers.get(key).length === 1 ? [[key, 0]] : [];
      });
  }
}
