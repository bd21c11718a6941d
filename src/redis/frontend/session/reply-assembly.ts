/**
 * Assembles a large reply that is fetched in parts: by a gateway from a slave, or by a slave from its own data.
 *
 *     part from 0 ─► reserve memory ─► part from 4,096 ─► … ─► the client's reply
 *                                         └── an error, or the memory limit: the client gets an error
 */
import { isCrowded } from '../../../common/memory/account.ts';
import { hasRoom, memoryFailure } from '../../../common/memory/drawing.ts';
import { OR_LESS, scaledToMemory } from '../../../common/memory/limits.ts';
import { fault, shortage } from '../../../common/fault.ts';
import { Failure } from '../../../common/reply.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import { JoinedLists } from '../../resp/joined-lists.ts';

/** The memory limit for all replies that are being gathered. */
export const BYTES_MAX = 512 << 20;

const SHARE = `large replies take at most 512 MiB together ${OR_LESS}: read this collection in parts`;
const tooLarge = fault('LIMIT', SHARE);
const noRoom = shortage(`${SHARE}, or ask again later`);

/** A part of a reply. */
export interface ListPart<List = Buffer> {
  /** The index of the next part's first element. `total` is the number of elements in the whole reply. */
  readonly next: number;
  readonly total: number;
  /** The part's elements. As a Buffer, they are encoded in the client's version of RESP. */
  readonly list: List;
}

/** Asks for the part that begins at element `from`. `hear` is called once, with the part or an error. */
export type AskPart = (from: number, hear: (part: ListPart | Failure) => void) => void;

export class ReplyAssembly {
  readonly #pool: { bytes: number; readonly bytesMax: number };

  constructor(bytesMax = scaledToMemory(BYTES_MAX)) {
    this.#pool = { bytes: 0, bytesMax };
  }

  begin(ask: AskPart, ticket: Ticket): void {
    const lists = new JoinedLists();
    const pool = this.#pool;
    let held = 0;
    const hold = (bytes: number): void => {
      pool.bytes += bytes - held;
      held = bytes;
    };
    const fail = (failure: Failure): void => {
      hold(0);
      ticket.answer(failure);
    };
    const hear = (part: ListPart | Failure): void => {
      if (part instanceof Failure) return fail(part);
      const { next, total, list } = part;
      const bytes = lists.bytesWith(list, next / total);
      if (pool.bytes - held + bytes > pool.bytesMax)
        return fail(isCrowded(pool, held, bytes - held) ? noRoom : tooLarge);
      if (bytes > held && !hasRoom(bytes)) return fail(memoryFailure({ heapBytes: 0, bytes: held }));
      hold(bytes);
      lists.add(list, bytes);
      if (next < total) return ask(next, hear);
      hold(0);
      ticket.answerRaw(lists.take());
    };
    ask(0, hear);
  }
}
