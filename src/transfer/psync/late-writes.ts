/**
 * Detects clients that still write to the source Redis at the end of a live migration, when they should have been
 * stopped. It looks for their commands in the replication stream.
 *
 * Keys and fields go on expiring, which appears in the stream as DEL, UNLINK and HDEL. So removals are counted, and
 * compared with the source's own counts of expired and evicted data.
 */
import { counted } from '../../common/text/amounts.ts';
import { quoted } from '../../common/text/quoted.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { RequestParser } from '../../redis/resp/request.ts';

/** Replicated commands that are not client writes. `PFCOUNT` only updates a cache inside its value. */
const HARMLESS = /^(?:PFCOUNT|PING|REPLCONF|SELECT|MULTI|EXEC|S?PUBLISH)$/;

const KEY_BYTES_MAX = 60;

/** The maximum number of writes named, per kind. */
const NAMED_MAX = 5;

export interface Removed {
  readonly keys: number;
  readonly fields: number;
}

/** What a server has expired or evicted since its start. Undefined if its INFO does not say. */
export function removedIn(info: ReadonlyMap<string, string>): Removed | undefined {
  const keys = Number(info.get('expired_keys')) + Number(info.get('evicted_keys'));
  // Redis and Valkey name this counter differently, and versions without field expiry lack it.
  const fields = Number(info.get('expired_subkeys') ?? info.get('expired_fields') ?? 0);
  return Number.isNaN(keys) ? undefined : { keys, fields };
}

export class LateWrites {
  readonly #parser = new RequestParser();
  readonly #named = { others: new Set<string>(), keys: new Set<string>(), fields: new Set<string>() };
  readonly #removed = { keys: 0, fields: 0 };
  /**
   * The key of the previous command, if that was HDEL. When a hash's last field expires, Valkey also sends a DEL, but
   * counts no expired key.
   */
  #hash: Buffer | undefined;

  get hasRemovals(): boolean {
    return this.#removed.keys + this.#removed.fields > 0;
  }

  /** Parses the next chunk of the stream. The first chunk must start at a command boundary. */
  push(chunk: Buffer): void {
    this.#parser.push(chunk);
    for (let next = this.#parser.next(); next !== undefined; next = this.#parser.next()) {
      if (next.kind === 'request') this.#take(next.request.args);
      else this.#named.others.add('a command that cannot be read');
    }
  }

  /**
   * Describes the client writes found. `bySource` counts what the source itself has expired or evicted meanwhile;
   * without it, no deletion is reported.
   */
  writes(bySource: Removed | undefined): readonly string[] {
    const removals = (['keys', 'fields'] as const).flatMap((kind) => {
      const surplus = this.#removed[kind] - (bySource?.[kind] ?? Infinity);
      if (surplus <= 0) return [];
      if (surplus >= this.#removed[kind]) return [...this.#named[kind]];
      return [`${counted(surplus, 'deletion', 'deletions')} of ${kind} that had not expired`];
    });
    return [...this.#named.others, ...removals];
  }

  #take([command, key, ...rest]: readonly Buffer[]): void {
    const name = String(command)
      .replaceAll(/[^!-~]/g, '?')
      .toUpperCase();
    if (HARMLESS.test(name)) return;
    const isEmptied = rest.length === 0 && this.#hash?.equals(key ?? EMPTY) === true;
    const kind = name === 'HDEL' ? 'fields' : /^(?:DEL|UNLINK)$/.test(name) ? 'keys' : 'others';
    this.#hash = kind === 'fields' ? key : undefined;
    if (kind === 'keys' && isEmptied) return;
    if (kind !== 'others') this.#removed[kind] += rest.length + Number(kind === 'keys');
    if (this.#named[kind].size < NAMED_MAX) this.#named[kind].add(textOf(name, key));
  }
}

const textOf = (name: string, key: Buffer | undefined): string =>
  key === undefined ? name : `${name} ${quoted(key.subarray(0, KEY_BYTES_MAX))}`;
