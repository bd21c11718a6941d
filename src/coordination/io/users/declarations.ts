/** What this server's configuration says about users, and those of the servers that attend it (S4). */
import { createHash } from 'node:crypto';

import type { DeclaredUsers } from '../../../common/message/servers.ts';
import type { Declaration, Declarations } from '../../membership/declared-users.ts';
import type { LinkId } from '../../state.ts';

type Server = Pick<Declaration, 'store' | 'name' | 'start'>;

const declarationOf = (server: Server, declared: DeclaredUsers | undefined): Declaration => ({
  ...server,
  declared,
  digest: declared && digestOf(declared),
});

/** The order of lines and passwords makes no difference. */
export function digestOf(declared: DeclaredUsers): string {
  const parts = declared.kind === 'set' ? declared.words : declared.lines;
  return createHash('sha256').update(parts.toSorted().join('\n')).digest('hex');
}

export class HeardDeclarations {
  readonly #listed: number;
  #own: Declaration;
  /** A server of an earlier version attends, and declares nothing. */
  readonly #attending = new Map<LinkId, Server>();
  readonly #heard = new Map<LinkId, Declaration>();

  constructor(own: Server, declared: DeclaredUsers | undefined, listed: number) {
    this.#own = declarationOf(own, declared);
    this.#listed = listed;
  }

  get own(): DeclaredUsers | undefined {
    return this.#own.declared;
  }

  /** A server that was restarted may still have its old link. The newer one counts. */
  get all(): Declarations {
    const others = new Map([...this.#heard.values()].map((one) => [one.store, one]));
    return { present: [this.#own, ...others.values()], listed: this.#listed };
  }

  declare(declared: DeclaredUsers): void {
    this.#own = declarationOf(this.#own, declared);
  }

  attended(link: LinkId, server: Server): void {
    this.#attending.set(link, server);
  }

  heard(link: LinkId, declared: DeclaredUsers | undefined): void {
    const server = this.#attending.get(link);
    if (server !== undefined) this.#heard.set(link, declarationOf(server, declared));
  }

  closed(link: LinkId): void {
    this.#attending.delete(link);
    this.#heard.delete(link);
  }
}
