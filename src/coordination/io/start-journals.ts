/**
 * The journal with which this server begins to lead. Its options change the cluster only if it was started with other ones than
 * before: a server that takes over changes no setting and no user (J14).
 */
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import { keepOptions } from '../../common/journal/io/own-directory.ts';
import type { Journal } from '../journal.ts';
import {
  type JournalDirectory,
  journalIn,
  journalOfStart,
  markOfOptions,
  type StartJournal,
} from './journal-store.ts';

interface Options {
  readonly config: CoordinationConfig;
  readonly directory: JournalDirectory;
  readonly log: Log;
}

export class StartJournals {
  readonly #options: Options;
  readonly #mark: string;
  /** Of the options that count. */
  #counted: string | undefined;
  /** From an operator's `force-quorum` until this server leads. */
  #isForced = false;

  constructor(options: Options) {
    this.#options = options;
    this.#mark = markOfOptions(options.config);
    this.#counted = options.directory.own.options;
    // Another server may lead, so a directory that is new has nothing to change.
    const isStandingBy = options.config.coordination.length > 1 && this.stored() === undefined;
    if (this.#counted === undefined && isStandingBy) this.#count();
  }

  /** What our own directory knows. */
  stored(): Journal | undefined {
    const { directory, config } = this.#options;
    return journalIn(directory.store, resolve(config.dir));
  }

  /** `stored`, as this start changes it. */
  next(stored = this.stored()): StartJournal {
    const { config, log } = this.#options;
    return journalOfStart(stored, config, {
      areOptionsNew: this.#counted !== this.#mark,
      isForced: this.#isForced,
      warn: (text) => log.warn(text),
    });
  }

  force(): void {
    this.#isForced = true;
  }

  /** This server leads, and the cluster goes by its options. */
  begun(): void {
    this.#count();
    this.#isForced = false;
  }

  #count(): void {
    if (this.#counted === this.#mark) return;
    this.#counted = this.#mark;
    keepOptions(this.#options.directory.store, this.#mark);
  }
}
