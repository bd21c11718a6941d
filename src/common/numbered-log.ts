/**
 * The latest entries of a log that several machines write together: SLOWLOG, COMMANDLOG and ACL LOG (protocol, M9).
 *
 * A new entry is numbered above every entry that this server has seen. Servers exchange entries
 * (`redis/frontend/info/shared-logs.ts`) and sort them by number and origin, so they converge on the same list. A reset
 * discards all entries numbered so far.
 */
import type { Reply } from './reply.ts';

export interface LogEntry {
  readonly number: number;
  /** The name of the server that wrote the entry; empty if there are no other servers. */
  readonly origin: string;
  /** An entry replaces any earlier entry with the same origin and key. */
  readonly key: number;
  readonly fields: readonly Reply[];
}

/** The hard limit on entries, whatever the settings say. An entry may take 8 kB. */
const ENTRIES_MAX = 16_384;

const isBefore = (a: LogEntry, b: LogEntry): boolean =>
  a.number < b.number || (a.number === b.number && a.origin < b.origin);

const idOf = ({ origin, key }: LogEntry): string => `${key} ${origin}`;

export class NumberedLog {
  origin = '';
  /** Called when this machine has added an entry, or has reset the log. */
  onChange: () => void = () => undefined;
  /** The newest is last. */
  readonly #entries: LogEntry[] = [];
  readonly #byId = new Map<string, LogEntry>();
  #next = 0;
  #floor = 0;

  get entries(): readonly LogEntry[] {
    return this.#entries;
  }

  /** The number of the next entry. */
  get next(): number {
    return this.#next;
  }

  /** The lowest valid entry number. Entries below it were discarded by a reset. */
  get floor(): number {
    return this.#floor;
  }

  add(fields: readonly Reply[], entriesMax: number, key = this.#next): void {
    this.merge([{ number: this.#next, origin: this.origin, key, fields }], entriesMax);
    this.onChange();
  }

  reset(): void {
    this.voidBelow(this.#next);
    this.onChange();
  }

  /** Inserts entries, ignoring duplicates and entries that have already been superseded. */
  merge(entries: readonly LogEntry[], entriesMax: number): void {
    for (const entry of entries) this.#insert(entry);
    if (entries.length > 0) this.#dropFirst(this.#entries.length - Math.min(entriesMax, ENTRIES_MAX));
  }

  voidBelow(floor: number): void {
    this.#floor = Math.max(this.#floor, floor);
    this.#next = Math.max(this.#next, floor);
    this.#dropFirst(this.#entries.findLastIndex(({ number }) => number < floor) + 1);
  }

  #insert(entry: LogEntry): void {
    this.#next = Math.max(this.#next, entry.number + 1);
    const old = this.#byId.get(idOf(entry));
    if (entry.number < this.#floor || (old !== undefined && old.number >= entry.number)) return;
    if (old !== undefined) this.#entries.splice(this.#entries.lastIndexOf(old), 1);
    this.#entries.splice(this.#entries.findLastIndex((one) => isBefore(one, entry)) + 1, 0, entry);
    this.#byId.set(idOf(entry), entry);
  }

  #dropFirst(count: number): void {
    for (const entry of this.#entries.splice(0, Math.max(0, count))) this.#byId.delete(idOf(entry));
  }
}
