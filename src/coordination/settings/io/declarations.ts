/** Collects the users declared in the config files of this server and of the connected servers (S4). */
import { createHash } from 'node:crypto';

import type { DeclaredUsers, FromServer } from '../../../common/message/servers.ts';
import type { Declaration, Declarations } from '../declarers.ts';
import type { LinkId } from '../../state.ts';

type Server = Pick<Declaration, 'store' | 'name' | 'start'>;

export type Told = Omit<FromServer & { readonly kind: 'declares' }, 'kind'>;

const declarationOf = (server: Server, { users, isAdopted }: Told): Declaration => ({
  ...server,
  declared: users,
  digest: users && digestOf(users),
  isAdopted,
});

/** A hash of the declared users that does not depend on the order of lines or passwords. */
export function digestOf(declared: DeclaredUsers): string {
  const parts = declared.kind === 'set' ? declared.words : declared.lines;
  return createHash('sha256').update(parts.toSorted().join('\n')).digest('hex');
}

export class HeardDeclarations {
  readonly #listed: number;
  #own: Declaration;
  /** All connected servers, including those of earlier versions, which declare nothing. */
  readonly #connected = new Map<LinkId, Server>();
  readonly #heard = new Map<LinkId, Declaration>();

  constructor(own: Server, declared: DeclaredUsers | undefined, listed: number) {
    this.#own = declarationOf(own, { users: declared });
    this.#listed = listed;
  }

  get own(): Told {
    return { users: this.#own.declared, isAdopted: this.#own.isAdopted };
  }

  /**
   * The declarations of this server and all connected servers. If a restarted server still has its old link open, the
   * declaration from the newer link is used.
   */
  get all(): Declarations {
    const others = new Map([...this.#heard.values()].map((one) => [one.store, one]));
    const hasEarlier = this.#connected.size > this.#heard.size;
    return { present: [this.#own, ...others.values()], listed: this.#listed, hasEarlier };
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
