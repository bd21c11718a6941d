/**
 * Replicates SLOWLOG, COMMANDLOG and ACL LOG entries (`common/numbered-log.ts`) to the other servers, so that the
 * entries survive the server that wrote them. Entries travel in "items", the messages of the server-to-server pub/sub
 * links. Each item also carries the log's floor: entries with lower numbers were discarded by a reset.
 *
 * | item | name | value |
 * | --- | --- | --- |
 * | `log` | the log's name | in RESP: the lowest valid number ("floor"), then each `[number, origin, key, fields]` |
 *
 * The first new entry is sent at once. Further entries are batched briefly, which keeps a flood of entries cheap.
 */
import { isList, type Reply } from '../../../common/reply.ts';
import { decodeReply } from '../../resp/scanner.ts';
import { encodeReply } from '../../resp/writer.ts';
import { type Item, itemOf } from '../../mesh/frames.ts';
import type { Machines } from '../../mesh/machines.ts';
import type { LogEntry, NumberedLog } from '../../../common/numbered-log.ts';

const GATHER_MS = 20;

/** The maximum number of entries sent at a time per log. Few logs are longer, and the entries may take up to 8 MB. */
const SENT_MAX = 1_024;

/** The number of entries per item, which keeps an item below a megabyte. */
const ENTRIES_AN_ITEM = 100;

export interface SharedLog {
  readonly log: NumberedLog;
  readonly entriesMax: () => number;
}

export class SharedLogs {
  readonly #logs: ReadonlyMap<string, SharedLog>;
  readonly #machines: Machines;
  /** The logs that have changed, each with the lowest number that may not have been sent. */
  readonly #unsent = new Map<string, number>();
  #isGathering = false;

  constructor(logs: Readonly<Record<string, SharedLog>>, origin: string, machines: Machines) {
    this.#logs = new Map(Object.entries(logs));
    this.#machines = machines;
    for (const [name, { log }] of this.#logs) {
      log.origin = origin;
      log.onChange = () => this.#onChange(name, log);
    }
  }

  /** The items to send to a newly connected machine. */
  get items(): readonly Item[] {
    return [...this.#logs].flatMap(([name, { log }]) =>
      log.next === 0 ? [] : itemsOf(name, log, log.entries),
    );
  }

  /** Sends the batched entries now. */
  flush(): void {
    for (const [name, from] of this.#unsent) {
      const log = this.#logs.get(name)?.log;
      if (log === undefined) continue;
      const own = log.entries.filter(({ number, origin }) => number >= from && origin === log.origin);
      for (const item of itemsOf(name, log, own)) this.#machines.tellAll(item);
    }
    this.#unsent.clear();
  }

  heard({ name, value }: Item): void {
    const shared = this.#logs.get(name.toString('latin1'));
    const args = decodeReply(value);
    if (shared === undefined || !isList(args)) return;
    const [floor, ...entries] = args;
    if (typeof floor === 'number') shared.log.voidBelow(floor);
    shared.log.merge(entries.flatMap(entryIn), shared.entriesMax());
  }

  #onChange(name: string, log: NumberedLog): void {
    if (!this.#unsent.has(name)) this.#unsent.set(name, log.next - 1);
    if (!this.#isGathering) this.#sendAndGather();
  }

  #sendAndGather(): void {
    this.#isGathering = this.#unsent.size > 0;
    this.flush();
    if (this.#isGathering) this.#machines.after(GATHER_MS, () => this.#sendAndGather());
  }
}

/** Encodes entries as items. There is always at least one, to carry the log's floor. */
function itemsOf(name: string, { floor }: NumberedLog, entries: readonly LogEntry[]): readonly Item[] {
  const sent = entries
    .slice(-SENT_MAX)
    .map(({ number, origin, key, fields }) => [number, Buffer.from(origin), key, fields]);
  return Array.from({ length: Math.max(1, Math.ceil(sent.length / ENTRIES_AN_ITEM)) }, (_, at) => ({
    ...itemOf('log', name),
    value: encodeReply([floor, ...sent.slice(at * ENTRIES_AN_ITEM, (at + 1) * ENTRIES_AN_ITEM)], 2),
  }));
}

function entryIn(reply: Reply): readonly LogEntry[] {
  const [number, origin, key, fields] = isList(reply) ? reply : [];
  if (typeof number !== 'number' || typeof key !== 'number' || !Buffer.isBuffer(origin) || !isList(fields))
    return [];
  return [{ number, origin: origin.toString(), key, fields: fields.map(copyOf) }];
}

/** Deep-copies a field, because a slice would keep the whole input buffer in memory. */
const copyOf = (field: Reply): Reply =>
  isList(field) ? field.map(copyOf) : Buffer.isBuffer(field) ? Buffer.from(field) : field;
