/**
 * Counts one connection's unanswered reads in each lane. No write follows them into their lane (protocol, Y14), since a
 * read that is sent again after a failover would see that write.
 */
import type { Partition } from '../../common/ids.ts';
import { isWrite, type Routed } from '../routing.ts';

/** Beyond this number, partitions share counters. A write may then wait needlessly, but connections stay small. */
const COUNTERS = 128;

/** Undefined for a read that is split among partitions. */
export const partitionIn = (routed: Routed | undefined): Partition | undefined =>
  routed?.kind === 'single' ? routed.partition : undefined;

export class UnansweredReads {
  /** Made at the first read. */
  #counts: Uint32Array | undefined;
  #splitReads = 0;

  /** Whether the command is a write that has to wait. */
  holds(routed: Routed | undefined): boolean {
    if (routed?.kind !== 'single' || !routed.write) return false;
    return this.#splitReads > 0 || (this.#counts?.[routed.partition % COUNTERS] ?? 0) > 0;
  }

  /** Returns false if the command has to wait. Otherwise the caller must send it. */
  admit(routed: Routed): boolean {
    if (isWrite(routed)) return !this.holds(routed);
    this.#count(partitionIn(routed), 1);
    return true;
  }

  /** Admits all commands, or none. */
  admitAll(commands: readonly Routed[]): boolean {
    let admitted = 0;
    while (admitted < commands.length && this.admit(commands[admitted] as Routed)) admitted += 1; // In bounds.
    if (admitted === commands.length) return true;
    for (const routed of commands.slice(0, admitted)) if (!isWrite(routed)) this.end(partitionIn(routed));
    return false;
  }

  /** A read has been answered. */
  end(partition: Partition | undefined): void {
    this.#count(partition, -1);
  }

  #count(partition: Partition | undefined, change: number): void {
    if (partition === undefined) this.#splitReads += change;
    else {
      const counts = (this.#counts ??= new Uint32Array(COUNTERS));
      counts[partition % COUNTERS] = (counts[partition % COUNTERS] ?? 0) + change;
    }
  }
}
