/**
 * The marker file `unwritten`, which a cluster's only server has from its first start until it sees a write or another
 * machine. Such a server counts as new if somebody has put files with data into its directory, so a dump may be copied
 * there after the installation. One of several machines has no marker, since it does not see all writes.
 *
 * Invariant: the marker is gone before a dump of this server that has data gets its name. So no server loads its own dump.
 * A marker that outlasts a write, as after a crash, loses nothing, since only an empty cluster loads files (S3).
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { idleClock } from '../../../common/io/clock.ts';

const MARK = 'unwritten';
const LOOK_MS = 250;

export class UnwrittenMark {
  readonly #path: string;
  #isSet: boolean;
  #isWritten = (): boolean => false;

  constructor(home: string) {
    this.#path = join(home, MARK);
    this.#isSet = existsSync(this.#path);
  }

  get isSet(): boolean {
    return this.#isSet;
  }

  set(): void {
    writeFileSync(this.#path, '');
    this.#isSet = true;
  }

  remove(): void {
    if (this.#isSet) rmSync(this.#path, { force: true });
    this.#isSet = false;
  }

  /** Removes the marker soon after `isWritten` holds. */
  watch(isWritten: () => boolean): void {
    this.#isWritten = isWritten;
    this.update();
    if (this.#isSet) idleClock.after(LOOK_MS, () => this.watch(isWritten));
  }

  /** Does at once what `watch` would do soon. */
  update(): void {
    if (this.#isSet && this.#isWritten()) this.remove();
  }
}
