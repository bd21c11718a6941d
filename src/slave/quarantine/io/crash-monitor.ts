/**
 * The heartbeat thread's part of the quarantine: it watches the memory while the main thread works, and writes the
 * suspect into the file `running`, where the next process finds it. The writes are asynchronous, so that a hung disk
 * cannot stop the heartbeats.
 */
import { write } from 'node:fs';

import { anonymousBytes } from '../../../common/io/resources.ts';
import { type Evidence, NO_WORK, type Work } from '../crash-record.ts';
import { encodeEvidence, SLOT_AT } from '../evidence-codec.ts';
import { type MemoryStats, MemoryWatch } from '../memory-watch.ts';
import { ShownWork } from './shown-work.ts';

export interface WitnessStart {
  readonly memory: SharedArrayBuffer;
  readonly limits: MemoryStats;
  /** The descriptor of the file `running`, if there is one. */
  readonly fd: number | undefined;
}

const NONE: Evidence = { work: NO_WORK, isOutOfMemory: false };

export class CrashMonitor {
  evidence = NONE;
  readonly #shown: ShownWork;
  readonly #watch: MemoryWatch;
  readonly #fd: number | undefined;
  #written = NONE;
  #isWriting = false;
  #isWatching = false;

  constructor({ memory, limits, fd }: WitnessStart) {
    this.#shown = new ShownWork(memory);
    this.#watch = new MemoryWatch(limits);
    this.#fd = fd;
  }

  /** A document that a search is indexing takes the blame in place of that command. */
  workDuring(command: number): Work {
    return this.#shown.document ?? command;
  }

  /** `suspect` is the watchdog's. */
  look(work: Work, isLate: boolean, suspect: Work): void {
    const { baseline } = this.#shown;
    const isWorking = work !== NO_WORK || isLate;
    // Measuring takes system calls, which an idle slave is spared.
    if (baseline !== undefined && (isWorking || this.#isWatching))
      this.#watch.look({ work, baseline, bytes: anonymousBytes() });
    const { culprit } = this.#watch;
    const isOutOfMemory = culprit !== NO_WORK;
    this.#isWatching = isWorking || isOutOfMemory;
    const blamed = isOutOfMemory ? culprit : suspect;
    if (blamed !== this.evidence.work || isOutOfMemory !== this.evidence.isOutOfMemory)
      this.evidence = { work: blamed, isOutOfMemory };
    this.#write();
  }

  /** A write that fails, as on a full disk, is repeated at the next look. */
  #write(): void {
    const { evidence } = this;
    if (this.#fd === undefined || this.#isWriting || evidence === this.#written) return;
    this.#isWriting = true;
    const bytes = encodeEvidence(evidence);
    write(this.#fd, bytes, 0, bytes.length, SLOT_AT.watched, (error) => {
      this.#isWriting = false;
      if (error !== null) return;
      this.#written = evidence;
      this.#write();
    });
  }
}
