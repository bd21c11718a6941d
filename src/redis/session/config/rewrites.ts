/**
 * CONFIG REWRITE at all machines (protocol, M8). Each has a file of its own, so what is written is shared:
 *
 *     REWRITE ─► this machine's file ─► a rewrite with the next version ─► every other machine, also one that returns later
 *                                                                           └─► its file, unless that has this version already
 *
 * A machine remembers the version over a restart. So it does not undo what an operator has edited in its file afterwards.
 */
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { echoing } from '../../commands/errors.ts';

export type Named = readonly [name: string, value: string];

export interface Rewrite {
  readonly version: number;
  readonly values: readonly Named[];
}

export const NO_REWRITE: Rewrite = { version: 0, values: [] };

/** The `redis.conf` of a machine. */
export interface ConfigFile {
  /** The last rewrite before this start, with the values that the configuration has now. */
  readonly last: Rewrite;
  /** What a file must say, so that a start brings back what is in force. */
  valuesInForce(): readonly Named[];
  /** Returns why it has failed. The file is unchanged then. */
  write(rewrite: Rewrite): string | undefined;
}

const noFile = new Failure('ERR The server is running without a config file');

export const rewriteFailure = (why: string): Failure => echoing(`ERR Rewriting config file: ${why}`);

export class Rewrites {
  /** Called with each that is new here, which all servers then share. */
  onNew: (rewrite: Rewrite) => void = () => undefined;
  #latest = NO_REWRITE;
  #failure: string | undefined;
  #file: ConfigFile | undefined;
  readonly #adopt: (values: readonly Named[]) => void;

  /** `adopt` puts values into force as if the server had started with them. */
  constructor(adopt: (values: readonly Named[]) => void) {
    this.#adopt = adopt;
  }

  get latest(): Rewrite {
    return this.#latest;
  }

  /** Why the latest is not in this machine's file. */
  get failure(): string | undefined {
    return this.#failure;
  }

  /** Another machine may have told of a rewrite already. */
  attach(file: ConfigFile): void {
    const heard = this.#latest;
    this.#file = file;
    this.#failure = undefined;
    if (heard.version > file.last.version) this.#follow(heard);
    else if (file.last.version > 0) this.#announce(file.last);
  }

  /** For a client of this machine. */
  rewrite(): Reply {
    if (this.#file === undefined) return noFile;
    const next = { version: this.#latest.version + 1, values: this.#file.valuesInForce() };
    const failure = this.#file.write(next);
    if (failure !== undefined) return rewriteFailure(failure);
    this.#failure = undefined;
    this.#announce(next);
    return OK;
  }

  heard(rewrite: Rewrite): void {
    if (rewrite.version <= this.#latest.version) return;
    if (this.#file === undefined) this.#failure = 'it is running without a config file';
    else this.#follow(rewrite);
    this.#announce(rewrite);
  }

  #follow(rewrite: Rewrite): void {
    this.#adopt(rewrite.values);
    this.#failure = this.#file?.write(rewrite);
  }

  #announce(rewrite: Rewrite): void {
    this.#latest = rewrite;
    this.onNew(rewrite);
  }
}
