/**
 * The identity of a data directory that holds a replica of the metadata log. Such a replica, a voter, is identified by
 * its store id (J5), and proves that id with its private key. The record is stored under the key `d`:
 *
 *     d │ sealed { store id, its key, start }
 */
import type { StoreId } from '../../ids.ts';
import { invariant } from '../../invariant.ts';
import { newStoreKey } from '../../io/store-key.ts';
import type { SettledOptions } from '../../maxmemory.ts';
import type { OrderedStore } from '../../store/ordered-store.ts';
import { seal, unseal } from '../../store/sealed.ts';
import type { UsersNotes } from '../../users-notes.ts';
import { wallNow } from '../../io/clock.ts';
import { DIRECTORY_KEY } from '../voter.ts';

/** How often the metadata log's files are checked for corruption (I14). The check is cheap, since they are small. */
export const METADATA_LOG_CHECK_MS = 30_000;

/** The startup options that a coordination server has persisted, so that its next start can tell which have changed. */
export interface KeptOptions {
  /** The fingerprint of the options with which the server last led, or became a standby. */
  readonly options?: string | undefined;
  /** The names of the given options that `options` may not tell from their defaults. Earlier versions kept none. */
  readonly given?: string | undefined;
  /** The options that `options` is the fingerprint of. Earlier versions kept only the fingerprint. */
  readonly settled?: SettledOptions | undefined;
  /** Set while CONFIG REWRITE replaces the config file. These options supersede `settled` if the file was replaced. */
  readonly writing?: SettledOptions | undefined;
  readonly usersNotes?: UsersNotes | undefined;
}

export interface OwnDirectory extends KeptOptions {
  readonly store: StoreId;
  /** The store's private key. The store id is the fingerprint of the matching public key. */
  readonly secret: string;
  /**
   * A number that increases with each start of the server. It is a timestamp rather than a counter: after an old copy
   * of the directory is restored, a counter would repeat a value, and slaves would mistake the gateway's new writes for
   * retries of old ones (E1).
   */
  readonly start: number;
}

/** Gives an empty directory its identity, and records this start. Both are durable when the promise resolves. */
export async function takeDirectory(store: OrderedStore): Promise<OwnDirectory> {
  const known = directoryIn(store) ?? { ...newStoreKey(), start: 0 };
  const own = { ...known, start: Math.max(known.start + 1, Math.floor(wallNow())) };
  await new Promise<void>((done) => keep(store, own, done));
  return own;
}

/** Stores the options, durably when the promise resolves. `takeDirectory` must have been called. */
export function keepOptions(store: OrderedStore, kept: KeptOptions): Promise<void> {
  const known = directoryIn(store);
  invariant(known, 'it has a name');
  return new Promise((done) => keep(store, { ...known, ...kept }, done));
}

function directoryIn(store: OrderedStore): OwnDirectory | undefined {
  const bytes = store.get(DIRECTORY_KEY);
  return bytes && (unseal(bytes, 'the identity of this directory') as OwnDirectory);
}

const keep = (store: OrderedStore, own: OwnDirectory, done: () => void): void =>
  store.commit([{ kind: 'put', key: DIRECTORY_KEY, value: seal(own) }], done);
