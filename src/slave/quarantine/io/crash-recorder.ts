/** Connects a slave's quarantine to its files and to the heartbeat thread, and logs what the last process died of. */
import { getHeapSpaceStatistics } from 'node:v8';

import { processMemory } from '../../../common/memory/io/process-memory.ts';
import type { SlaveConfig } from '../../../common/config/schema.ts';
import type { Log } from '../../../common/io/log.ts';
import { anonymousBytes } from '../../../common/io/resources.ts';
import { quoted } from '../../../common/text/quoted.ts';
import { isDocument, NO_CRASHES, NO_WORK } from '../crash-record.ts';
import type { MemoryStats } from '../memory-watch.ts';
import type { CrashNotes, Quarantine } from '../quarantine.ts';
import { CrashFiles } from './crash-files.ts';
import { ShownWork } from './shown-work.ts';
import type { WitnessStart } from './crash-monitor.ts';

export class CrashRecorder {
  /** What the heartbeat thread needs. */
  readonly witness: WitnessStart;
  readonly #quarantine: Quarantine;
  readonly #shown = new ShownWork();
  readonly #files: CrashFiles | undefined;

  /** The store must be open, since its lock keeps other processes out of the directory. */
  constructor(quarantine: Quarantine, { dir, storage }: SlaveConfig, log: Log) {
    const limits = processMemory().limit;
    // The sum grows if either limit is raised.
    const files =
      storage === 'memory' ? undefined : new CrashFiles(dir, limits.bytes + limits.heapBytes, log);
    const notes: CrashNotes = {
      show: (document) => this.#shown.showDocument(document),
      trace: (work) => files?.trace(work),
      keep: (record) => files?.keep(record),
    };
    const { record, crash } = files?.read() ?? { record: NO_CRASHES };
    const fatal = quarantine.restore(notes, record, crash);
    files?.open();
    if (fatal !== NO_WORK && !isDocument(fatal))
      log.warn('this server has crashed while it ran a command, which all servers will refuse for a while');
    for (const key of quarantine.documents)
      log.warn(
        `this server has crashed while it indexed the key ${quoted(Buffer.from(key, 'latin1'))}: its search indexes stay unloaded until that key is deleted`,
      );
    this.#quarantine = quarantine;
    this.#files = files;
    this.witness = { memory: this.#shown.memory, limits, fd: files?.fd };
    this.measure();
  }

  /** Call this once for each heartbeat, between two pieces of work. */
  measure(): void {
    this.#shown.showBaseline(memoryInUse(), this.#quarantine.isInCrashLoop);
  }

  async close(): Promise<void> {
    await this.#files?.close();
  }
}

function memoryInUse(): MemoryStats {
  const old = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'));
  return {
    bytes: anonymousBytes(),
    heapBytes: old.reduce((sum, space) => sum + space.physical_space_size, 0),
  };
}
