/** An archiver beside the cluster under attack, and the dumps that its archive gives. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { DumpReader } from '../../src/redis/dumps/reader.ts';
import { intervalsOf, runArchive, startArchiver } from '../support/archive/programs.ts';
import { type Program, until } from '../support/processes/program.ts';
import type { Cluster } from './cluster.ts';

/** The values of a dump, by key. */
export type Dump = ReadonlyMap<string, Buffer | undefined>;

const CATCH_UP_MS = 120_000;
const ONLY_BEHIND = /^\d+ keys? .*\n.*lacks the writes just before.*\n$/;
const BEFORE_A_GAP = /^\d+ keys? .*\n.*the log goes on after .*, but cannot be restored\n$/;

export function dumpIn(file: string): Dump {
  const records = [...new DumpReader({ bytesMax: 1 << 24 }).push(readFileSync(file))];
  return new Map(records.map(({ key, value }) => [key.toString(), value]));
}

export class RunningArchive {
  readonly #file: string;
  readonly #from: readonly string[];
  readonly #archiver: Program;

  constructor({ addresses, dir }: Cluster) {
    this.#file = join(dir, 'dump.rdb');
    this.#from = ['--from', join(dir, 'archive')];
    const places = ['--dir', join(dir, 'spool'), '--to', join(dir, 'archive')];
    this.#archiver = startArchiver('--connect', addresses.join(), '--base-every=3m', ...places);
  }

  /** Without a time, the dump has the latest state. */
  async dump(time?: string): Promise<Dump> {
    const at = time === undefined ? [] : ['--at', time];
    const { status, err } = await runArchive('dump', this.#file, ...at, ...this.#from);
    // During a failover a ring has no cut, and a restart may leave a gap. The dump is then of an earlier instant.
    const isEarlier = ONLY_BEHIND.test(err) || (time === undefined && BEFORE_A_GAP.test(err));
    if (status !== 0 && !isEarlier) throw new Error(`the dump ended with ${status}: ${err}`);
    return dumpIn(this.#file);
  }

  /** Ends the archiver as soon as the archive has the last write. */
  async finish(isComplete: (latest: Dump) => boolean | Promise<boolean>): Promise<void> {
    await until('archived', async () => isComplete(await this.dump()), {
      withinMs: CATCH_UP_MS,
      now: () => this.#archiver.tail,
    });
    await this.#archiver.kill();
  }

  /** Returns so many times, which are spread over the restorable intervals. */
  async times(count: number): Promise<readonly string[]> {
    const intervals = await intervalsOf(this.#from);
    return Array.from({ length: count }, (_, at) => {
      const { from, to } = intervals[at % intervals.length];
      return new Date(from + ((to - from) * (at + 1)) / count).toISOString();
    });
  }
}
