/**
 * The journal with which this server begins to lead. Its options change the cluster only if it was started with other ones than
 * before: a server that takes over changes no setting (J14). The users follow the configurations of all servers (S4).
 */
import { resolve } from 'node:path';

import type { CoordinationConfig } from '../../common/config/schema.ts';
import type { Log } from '../../common/io/log.ts';
import { keepOptions } from '../../common/journal/io/own-directory.ts';
import { type MaxmemoryChange, maxmemoryOf } from '../../common/maxmemory.ts';
import { clusterIn, type Journal } from '../journal.ts';
import {
  type JournalDirectory,
  journalIn,
  journalOfStart,
  markOfOptions,
  type StartJournal,
} from './journal-store.ts';
import { isOpen, linesOf, type Users, usersFrom } from '../../redis/users/users.ts';
import { type Declared, settled } from '../settings/declared-users.ts';
import { newsOfUsers } from '../settings/users-news.ts';
import { HeardDeclarations } from '../settings/io/declarations.ts';
import { declaredUsersOf } from '../settings/io/users-files.ts';
import { withAbsentGone } from '../settings/declarers.ts';
import { ringText } from '../../common/text/phrase.ts';

interface Options {
  /** `piazza-server` says which options CONFIG REWRITE has written. */
  readonly config: CoordinationConfig & { readonly rewrittenMaxmemory?: MaxmemoryChange };
  readonly directory: JournalDirectory;
  readonly log: Log;
}

const NOBODY =
  "no user can log in: only what all servers' configurations allow is in force. Put the previous one back, and restart";

const declaredIn = ({ users }: Journal): Declared => ({
  all: usersFrom(users?.lines ?? []),
  declarers: users?.declarers,
});

export class StartJournals {
  readonly declarations: HeardDeclarations;
  readonly #options: Options;
  readonly #mark: string;
  /** Of the options that count. */
  #counted: string | undefined;
  /** From an operator's `force-quorum` until this server leads. */
  #isForced = false;

  /** `name`: of this server, for people. */
  constructor(options: Options, name: string) {
    this.#options = options;
    const {
      config,
      directory: { own },
    } = options;
    const server = { store: own.store, name, start: `${own.start}` };
    this.declarations = new HeardDeclarations(server, declaredUsersOf(config), config.coordination.length);
    this.#mark = markOfOptions(config, this.declarations.own.users);
    this.#counted = own.options;
    // Another server may lead, so a directory that is new has nothing to change.
    const isStandingBy = config.coordination.length > 1 && clusterIn(options.directory.store) === undefined;
    if (this.#counted === undefined && isStandingBy) this.#count();
  }

  /** What our own directory knows. */
  stored(): Journal | undefined {
    const { directory, config } = this.#options;
    return journalIn(directory.store, resolve(config.dir));
  }

  /** The stored journal, as this start changes it. */
  next(): StartJournal {
    const { config, directory, log } = this.#options;
    return journalOfStart(this.stored(), config, {
      areOptionsNew: this.#counted !== this.#mark,
      unrequested: { rewritten: config.rewrittenMaxmemory, earlier: directory.own.maxmemory },
      isForced: this.#isForced,
      warn: (text) => log.warn(text),
    });
  }

  /** The users by which this server goes until somebody leads. Undefined: it has no password, but the others may. */
  firstUsers(journal: Journal): Users | undefined {
    const { config, directory } = this.#options;
    const before = declaredIn(journal);
    const { all } = settled(before, this.declarations.all) ?? before;
    if (![...all.values()].some(({ isOn }) => isOn)) this.#options.log.warn(NOBODY);
    const isNewcomer = config.coordination.length > 1 && clusterIn(directory.store) === undefined;
    return isNewcomer && config.secretFile !== undefined && isOpen(all) ? undefined : all;
  }

  /** With the users that the servers which are here declare, so that nobody is served by others first. */
  withUsers(found: StartJournal): StartJournal {
    const journal = this.#isForced ? this.#withGone(found) : found;
    const before = declaredIn(journal);
    const next = settled(before, this.declarations.all);
    if (next === undefined) return journal;
    for (const { level, text } of newsOfUsers(before, next)) this.#options.log[level](ringText(text));
    const version = (journal.users?.version ?? 0) + 1;
    const users = { ...journal.users, version, lines: linesOf(next.all), declarers: next.declarers };
    return { ...journal, users };
  }

  #withGone(journal: StartJournal): StartJournal {
    const { users } = journal;
    if (users?.declarers === undefined) return journal;
    return {
      ...journal,
      users: { ...users, declarers: withAbsentGone(users.declarers, this.declarations.all) },
    };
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
    keepOptions(this.#options.directory.store, this.#mark, maxmemoryOf(this.#options.config));
  }
}
