/** The directory of a move out. It has no data: only the record of the move, and the lock at which its process takes orders. */
import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { join } from 'node:path';

import { invariant } from '../../common/invariant.ts';
import { UsageError } from '../../client/errors.ts';
import { inSpool, replaceFile, textIfThere } from '../spool/files.ts';
import { lockDirectory } from '../spool/lock.ts';
import { prepare } from '../spool/spool.ts';
import { type OutRecord, outRecordIn } from './record.ts';

const RECORD_FILE = 'move-out.json';

export class OutDirectory {
  readonly dir: string;
  readonly close: () => Promise<void>;
  #record: OutRecord | undefined;

  /** Undefined if there is no move yet. It needs no lock. */
  static recordIn(dir: string): Promise<OutRecord | undefined> {
    return inSpool(dir, async () => {
      const path = join(dir, RECORD_FILE);
      const text = await textIfThere(path);
      const record = text === undefined ? undefined : outRecordIn(text);
      if (text !== undefined && record === undefined)
        throw new UsageError(
          `${path} is damaged, or not of this release: move-out --give-up without --dir lifts its fence`,
        );
      return record;
    });
  }

  /** Makes the directory if it is missing. If another process has it open, this returns a connection to that. */
  static open(dir: string, onConnection: (socket: Socket) => void): Promise<OutDirectory | Socket> {
    return inSpool(dir, async () => {
      if ((await OutDirectory.recordIn(dir)) === undefined) await prepare(dir, RECORD_FILE);
      const lock = await lockDirectory(dir, onConnection);
      if (lock.kind === 'taken') return lock.holder;
      return new OutDirectory(dir, await OutDirectory.recordIn(dir), () => lock.release());
    });
  }

  private constructor(dir: string, record: OutRecord | undefined, close: () => Promise<void>) {
    this.dir = dir;
    this.#record = record;
    this.close = close;
  }

  get hasMove(): boolean {
    return this.#record !== undefined;
  }

  get record(): OutRecord {
    invariant(this.#record, 'the move has begun');
    return this.#record;
  }

  update(change: Partial<OutRecord>): Promise<void> {
    return this.save({ ...this.record, ...change });
  }

  async save(record: OutRecord): Promise<void> {
    const text = `${JSON.stringify(record, undefined, 2)}\n`;
    await inSpool(this.dir, () => replaceFile(join(this.dir, RECORD_FILE), text));
    this.#record = record;
  }

  async delete(): Promise<void> {
    await inSpool(this.dir, () => rm(join(this.dir, RECORD_FILE), { force: true }));
    this.#record = undefined;
  }
}
