/** One numbered database of a Redis, Redis Cluster or Piazza, with a connection to each master. */
import { type Key, key as keyOf, keyBytes, SLOTS } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { isList, type Reply } from '../../common/reply.ts';
import { slotOf } from '../../common/slot.ts';
import { AnswerError } from '../../client/errors.ts';
import type { Args } from '../../client/args.ts';
import type { Master, RemoteServer } from './server.ts';

/** A server's capabilities. Old versions lack some commands, and hosted services forbid some. */
export interface Abilities {
  /** Whether MEMORY USAGE is available. */
  readonly hasSizes: boolean;
  /** Whether MEMORY USAGE can understate a string's length, because runs of zeros take no space. */
  readonly hasSparseStrings: boolean;
  /** Whether DUMP blocks other clients for a few microseconds per element. */
  readonly hasSlowDumps: boolean;
  /** Whether PEXPIRETIME is available. */
  readonly hasInstants: boolean;
  /** Whether HPEXPIRETIME is available. */
  readonly hasFieldTimes: boolean;
}

/** The key used to probe whether a server supports a command. */
export const NO_KEY = 'piazza:no-such-key';

/** The number of keys per pipeline. */
export const BATCH_KEYS = 500;

export const FIRST_CURSOR = '0';

export class RemoteDatabase {
  readonly number: number;
  readonly servers: readonly RemoteServer[];
  readonly abilities: Abilities;
  /** For each slot, the index of its server. A slot without a master maps to server 0, which refuses its commands. */
  readonly #places = new Uint16Array(SLOTS);

  /** `servers` are in the order of the masters. */
  constructor(
    number: number,
    servers: readonly RemoteServer[],
    { masters, abilities }: { readonly masters: readonly Master[]; readonly abilities: Abilities },
  ) {
    this.number = number;
    this.servers = servers;
    this.abilities = abilities;
    for (const [index, { slots = [] }] of masters.entries())
      for (const [first, last] of slots) this.#places.fill(index, first, last + 1);
  }

  get first(): RemoteServer {
    return this.#serverAt(0);
  }

  serverOf(key: Key): RemoteServer {
    return this.#serverAt(this.servers.length === 1 ? 0 : (this.#places[slotOf(key)] ?? 0));
  }

  /** Sends `command key rest…`. @throws RefusedError for an error reply. */
  demand(command: string, key: Key, ...rest: Args): Promise<Reply> {
    return this.serverOf(key).demand([command, keyBytes(key), ...rest]);
  }

  /** Yields every key that exists throughout the scan, possibly twice. `options` are passed to SCAN. */
  async *scan(...options: readonly string[]): AsyncGenerator<readonly Key[]> {
    for (const server of this.servers) {
      let cursor = FIRST_CURSOR;
      do {
        const page = pageIn(
          await server.demand(['SCAN', cursor, 'COUNT', `${BATCH_KEYS}`, ...options]),
          server,
        );
        ({ cursor } = page);
        yield page.texts.map(keyOf);
      } while (cursor !== FIRST_CURSOR);
    }
  }

  /** Returns the given keys that the database does not have. */
  async missing(keys: readonly Key[]): Promise<readonly Key[]> {
    const counts = await Promise.all(keys.map((key) => this.demand('EXISTS', key)));
    return keys.filter((_, index) => counts[index] === 0);
  }

  #serverAt(index: number): RemoteServer {
    const server = this.servers[index];
    invariant(server, 'each master has a connection');
    return server;
  }
}

/** Parses the reply to SCAN, HSCAN, SSCAN or ZSCAN. */
export function pageIn(reply: Reply, server: RemoteServer): { cursor: string; texts: readonly Buffer[] } {
  const [cursor, texts] = isList(reply) ? reply : [];
  if (!(cursor instanceof Buffer)) throw strange(server);
  return { cursor: cursor.toString(), texts: textsOf(texts, server) };
}

export function textsOf(reply: Reply, server: RemoteServer): readonly Buffer[] {
  if (isList(reply) && reply.every((text) => Buffer.isBuffer(text))) return reply;
  throw strange(server);
}

export const strange = ({ name }: RemoteServer): AnswerError =>
  new AnswerError(`${name} does not answer as Redis does`);

export function* batchesOf(keys: readonly Key[], size = BATCH_KEYS): Generator<readonly Key[]> {
  for (let from = 0; from < keys.length; from += size) yield keys.slice(from, from + size);
}
