/** The committed data as indexing reads it: no document is indexed that a server has died of (protocol, B6). */
import type { Key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { quoted } from '../../../common/text/quoted.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { ReadView } from '../../keyspace/write-set.ts';

export interface DocumentGuard {
  /** @throws QuarantinedDocument */
  begin(name: Key): void;
  /** Follows every step of indexing. */
  end(): void;
}

export interface GuardedView extends ReadView {
  readonly guard?: DocumentGuard;
}

export class QuarantinedDocument extends Error {
  override readonly name = 'QuarantinedDocument';
  readonly key: Key;

  constructor(key: Key) {
    super('a server has died of indexing this document');
    this.key = key;
  }
}

/** The error of an index that lacks such a document. Its readers may read that key, and so may know its name. */
export const refusalWithout = (key: Key): CommandError =>
  new CommandError(
    new Failure(
      `ERR the index is unloaded, because the server crashed while it indexed the key ${quoted(Buffer.from(key, 'latin1'))}: delete that key, and the index is rebuilt`,
    ),
  );
