/** Collects the users declared in the config files of this server and of the connected servers (S4). */
import { createHash } from 'node:crypto';

import type { DeclaredUsers } from '../../../common/message/servers.ts';
import type { Declaration, Declarations } from '../machine-files.ts';
import type { Told } from '../own-file.ts';
import type { LinkId } from '../../state.ts';

type Server = Pick<Declaration, 'store' | 'name' | 'start'>;

const declarationOf = ({ store, name, start }: Server, told: Told): Declaration => {
  const { users, serial, revisions, written, unsure } = told;
  const digest = users && digestOf(users);
  return { store, name, start, declared: users, digest, serial, revisions, written, unsure };
};

/** A hash of the declared users that does not depend on the order of lines or passwords. */
export function digestOf(declared: DeclaredUsers): string {
  const parts = declared.kind === 'set' ? declared.words : declared.lines;
  return createHash('sha256').update(parts.toSorted().join('\n')).digest('hex');
}

export class HeardDeclarations {
  readonly #listed: number;
  #own: Declaration;
  /** All connected servers, including those that have declared nothing yet. */
  readonly #connected = new Map<LinkId, Server>();
  readonly #heard = new Map<LinkId, Declaration>();

  constructor(own: Server, told: Told, listed: number) {
    this.#own = declarationOf(own, told);
    this.#listed = listed;
  }

  get own(): Told {
    const { declared, serial, revisions, written, unsure } = this.#own;
    return { users: declared, serial, revisions, written, unsure };
  }

  /**
   * The declarations of this server and all connected servers. If a restarted server still has its old link open, the
   * declaration from the newer link is used.
   */
  get all(): Declarations {
    const others = new Map([...this.#heard.values()].map((one) => [one.store, one]));
    return { present: [this.#own, ...others.values()], listed: this.#listed };
  }

  declare(told: Told): void {
    this.#own = declarationOf(this.#own, told);
  }

  onServer(link: LinkId, server: Server): void {
    this.#connected.set(link, server);
  }

  heard(link: LinkId, told: Told): void {
    const server = this.#connected.get(link);
    if (server !== undefined) this.#heard.set(link, declarationOf(server, told));
  }

  closed(link: LinkId): void {
    this.#connected.delete(link);
    this.#heard.delete(link);
  }
}
