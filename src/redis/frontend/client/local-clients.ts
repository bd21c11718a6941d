/**
 * Runs a gateway's CLIENT commands on the clients of one dispatcher (`own-clients.ts` lists the questions). A slave has
 * only this part, so a gateway's commands reach cluster clients, while a slave's own commands stay at that slave.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Item } from '../../mesh/frames.ts';
import type { NodeParticipant } from '../../mesh/machines.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { SessionDeps } from '../session/session.ts';
import { aboutOthers } from './client-commands.ts';
import { SharedPause } from './shared-pause.ts';

export const unknownQuestion = new Failure('ERR invalid request from another machine');

export class LocalClients implements NodeParticipant {
  readonly pause: SharedPause;
  readonly #dispatcher: SessionDeps;

  constructor(dispatcher: SessionDeps) {
    this.#dispatcher = dispatcher;
    this.pause = new SharedPause(dispatcher.pause);
  }

  /** Undefined for a question that is not `client` or `is-blocked`. */
  replyTo([kind = EMPTY, ...args]: readonly Buffer[]): Reply {
    if (isKeyword(kind, 'client')) {
      this.pause.noteCommand(args);
      return aboutOthers(args, this.#dispatcher) ?? unknownQuestion;
    }
    if (!isKeyword(kind, 'is-blocked')) return undefined;
    const session = this.#dispatcher.sessionOf(Number(args[0]?.toString('latin1')));
    return Number(session !== undefined && this.#dispatcher.blocked.isWaiting(session));
  }

  allShared(): readonly Item[] {
    return [this.pause.relayedItem];
  }

  heard(item: Item): void {
    if (item.kind === 'pause') this.pause.heard(item);
  }
}
