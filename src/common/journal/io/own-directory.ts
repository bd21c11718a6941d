/**
 * The identity of a directory of the metadata log (journal). A voter is known by the id of its store (J5), and proves
 * that id with its key.
 *
 *     d │ sealed { store id, its key, start }
 */
import type { StoreId } from '../../ids.ts';
import { invariant } from '../../invariant.ts';
import { newStoreKey } from '../../io/store-key.ts';
import type { SettledOptions } from '../../maxmemory.ts';
import type { OrderedStore } from '../../store/ordered-store.ts';
import { seal, unseal } from '../../store/sealed.ts';
import { wallNow } from '../../io/clock.ts';
import { DIRECTORY_KEY } from '../voter.ts';

/** How often the files of a metadata log are checked (I14). They are small. */
export const JOURNAL_CHECK_MS = 30_000;

/** What a coordination server remembers of its options. */
export interface KeptOptions {
  /** The fingerprint of the options with which the server last led, or became a standby. */
  readonly options?: string | undefined;
  /** The settled options themselves. Earlier versions kept only the fingerprint. */
  readonly settled?: SettledOptions | undefined;
  /**
   * Set while CONFIG REWRITE replaces the config file: the options that count as settled if the replacement took place.
   */
  readonly writing?: SettledOptions | undefined;
}

export interface OwnDirectory extends KeptOptions {
  readonly store: StoreId;
  /** The private key of which the id is the fingerprint. */
  readonly secret: string;
  /**
   * The number of this start: never twice the same, and always higher than before. It is the time, and not a count: if an
   * old copy of the directory is put back, a count would come to the same number twice, and slaves would take new writes of
   * a gateway for old ones (E1).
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
