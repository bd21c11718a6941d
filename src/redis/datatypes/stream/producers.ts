/**
 * A stream's deduplication table for idempotent producers. It maps each producer's recent messages to the ids of the
 * entries that were added for them (protocol X9).
 *
 * An expired message counts as forgotten. Its rows are deleted lazily, when any producer adds later messages.
 *
 * Invariant (see `producer-layout.ts`): each `message` row has exactly one `order` row, and a stream with any of these
 * rows also has a `settings` row.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { below, type Prng } from '../../../common/util/prng.ts';
import type { Time } from '../../keyspace/time.ts';
import { type Id, idAtTime, isBelow } from './id.ts';
import { withId } from './layout.ts';
import {
  decodeSettings,
  encodeSettings,
  FIRST_SETTINGS,
  messageKey,
  type MessageName,
  orderKey,
  PRODUCER_ROW,
  producerKey,
  type ProducerSettings,
  type Remembered,
  rememberedAt,
  SETTINGS_KEY,
} from './producer-layout.ts';
import { sizeOf, type SortedRows } from '../sorted-rows.ts';

const MESSAGES = producerKey(PRODUCER_ROW.message);
const ORDER = producerKey(PRODUCER_ROW.order);

/**
 * The number of random messages that are checked for expiry per new message. As a result, at most about a quarter of
 * the stored messages are expired.
 */
const SAMPLES = 4;

export class Producers {
  readonly #rows: SortedRows;

  constructor(rows: SortedRows) {
    this.#rows = rows;
  }

  /** Whether the stream ever had a producer, or settings for producers. */
  get areKnown(): boolean {
    return this.#rows.has(SETTINGS_KEY);
  }

  get settings(): ProducerSettings {
    const value = this.#rows.get(SETTINGS_KEY);
    return value === undefined ? FIRST_SETTINGS : decodeSettings(value);
  }

  setSettings(settings: ProducerSettings): void {
    this.#rows.put(SETTINGS_KEY, encodeSettings(settings));
  }

  /** The id of a message's entry, or undefined if the message is not remembered. */
  idOf(message: MessageName, time: Time): Id | undefined {
    const id = this.#rows.get(messageKey(message));
    return id === undefined || isBelow(id, this.#firstLiveId(time)) ? undefined : id;
  }

  /**
   * Remembers and counts a message. Also evicts some expired messages, and the producer's oldest message if the
   * producer has reached its limit.
   */
  add(message: Remembered, time: Time & { readonly random: Prng }): void {
    const { settings } = this;
    this.setSettings({ ...settings, added: settings.added + 1n });
    this.#forgetSome(this.#firstLiveId(time), time.random);
    this.#forgetName(message);
    const own = this.#rows.rangeOf(producerKey(PRODUCER_ROW.order, message.producer));
    if (sizeOf(own) >= settings.messagesMax) this.#forget(rememberedAt(this.#rows.keyAt(own.from)));
    this.put(message);
  }

  /** Remembers a message, without counting it or evicting others. */
  put(message: Remembered): void {
    this.#forgetName(message);
    this.#rows.put(messageKey(message), message.id);
    this.#rows.put(orderKey(message), EMPTY);
  }

  noteDuplicate(): void {
    const { settings } = this;
    this.setSettings({ ...settings, duplicates: settings.duplicates + 1n });
  }

  forgetAll(): void {
    for (const prefix of [ORDER, MESSAGES]) this.#rows.cut(this.#rows.rangeOf(prefix));
  }

  /** Counts the unexpired messages, and the producers that have any. */
  counts(time: Time): { readonly producers: number; readonly messages: number } {
    const first = this.#firstLiveId(time);
    const all = this.#rows.rangeOf(ORDER);
    let producers = 0;
    let messages = 0;
    for (let { from } = all; from < all.to;) {
      noteWork();
      const prefix = producerKey(PRODUCER_ROW.order, rememberedAt(this.#rows.keyAt(from)).producer);
      const { to } = this.#rows.rangeOf(prefix);
      const live = to - this.#rows.placeOf(withId(prefix, first));
      producers += Number(live > 0);
      messages += live;
      from = Math.max(to, from + 1);
    }
    return { producers, messages };
  }

  /** The lowest entry id whose message has not expired. Ids follow the wall clock. */
  #firstLiveId({ now, aheadMs }: Time): Id {
    return idAtTime(Math.max(0, Math.floor(now - aheadMs) - 1_000 * this.settings.seconds));
  }

  #forgetSome(firstLiveId: Id, random: Prng): void {
    for (let left = SAMPLES; left > 0; left -= 1) {
      const all = this.#rows.rangeOf(ORDER);
      if (sizeOf(all) === 0) return;
      const message = rememberedAt(this.#rows.keyAt(all.from + below(random, sizeOf(all))));
      if (isBelow(message.id, firstLiveId)) this.#forget(message);
    }
  }

  #forgetName({ producer, name }: MessageName): void {
    const id = this.#rows.get(messageKey({ producer, name }));
    if (id !== undefined) this.#forget({ producer, name, id });
  }

  #forget(message: Remembered): void {
    for (const key of [orderKey(message), messageKey(message)]) this.#rows.delete(key);
  }
}
