/**
 * Sends a backup to `redis-cli --rdb`. A child process makes the backup (`server/io/backup-process.ts`) as a client of
 * this port, so that it neither blocks this thread nor fills this heap.
 *
 *     backup process ─► its standard output ─► `$EOF:mark` │ the dump │ mark ─► client
 *
 * Invariants
 *   1. The closing mark is sent only if the backup process has succeeded. Otherwise the connection is closed, and
 *      the client reports an error.
 *   2. One backup is made at a time. Reading its output pauses while the client has UNREAD_BYTES_MAX unread.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';

import type { Address } from '../../common/address.ts';
import { Failure } from '../../common/reply.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { echoing } from '../../redis/resp/errors.ts';
import type { DispatcherConnection } from '../../redis/frontend/session/role.ts';
import type { Accounts } from '../../redis/acl/accounts.ts';
import { ownLoginAt } from '../../redis/acl/io/passwords.ts';
import { dumpOf } from './backup-child.ts';
import { SuspendedCommand } from '../../redis/resp/suspension/suspended-command.ts';

const UNREAD_BYTES_MAX = 1 << 20;
const LOOK_MS = 5;

/** How long the client may stop reading. A snapshot that is unread for this long has expired anyway. */
const STALL_MS_MAX = 60_000;

const busy = new Failure('ERR another backup is being sent: try again when it is done');

interface RdbTransfersDeps {
  readonly accounts: Accounts;
  readonly secretFile: string | undefined;
  readonly address: () => Address;
  readonly warn: (text: string) => void;
}

export class RdbTransfers {
  readonly #deps: RdbTransfersDeps;
  #isBusy = false;

  constructor(deps: RdbTransfersDeps) {
    this.#deps = deps;
  }

  /** Answers SYNC. The connection takes no further commands. */
  send(connection: DispatcherConnection): void {
    if (this.#isBusy) return connection.reply(busy);
    this.#isBusy = true;
    // This empty reply is a placeholder. The dump itself is pushed to the connection in chunks.
    connection.replyRaw(EMPTY);
    void this.#transfer(connection).finally(() => {
      this.#isBusy = false;
      connection.closeAfterReplies();
    });
  }

  async #transfer(connection: DispatcherConnection): Promise<void> {
    const { accounts, secretFile, address, warn } = this.#deps;
    const mark = randomBytes(20).toString('hex');
    let hasBegun = false;
    try {
      new SuspendedCommand(connection, (why) => {
        if (why === 'hang-up') connection.closeAfterReplies();
      }).block();
      for await (const chunk of dumpOf({ address: address(), login: ownLoginAt(accounts), secretFile })) {
        if (!hasBegun) connection.push(Buffer.from(`$EOF:${mark}\r\n`));
        hasBegun = true;
        connection.push(chunk);
        await untilTaken(connection);
      }
      connection.push(Buffer.from(mark));
    } catch (error) {
      warn(`the backup for ${connection.remoteAddress} has failed: ${messageOf(error)}`);
      if (!hasBegun)
        connection.push(Buffer.from(`-${echoing(`ERR no backup: ${messageOf(error)}`).text}\r\n`));
    }
  }
}

/** Waits until the client's output buffer has room. Rejects if the client disconnects or stops reading. */
async function untilTaken(connection: DispatcherConnection): Promise<void> {
  const end = performance.now() + STALL_MS_MAX;
  while (!connection.isClosing && connection.outputBytes >= UNREAD_BYTES_MAX) {
    if (performance.now() > end) throw new Error('the client does not read it');
    await pause(LOOK_MS);
  }
  if (connection.isClosing) throw new Error('the connection has ended');
}
