/**
 * How servers have their garbage collected.
 *
 * V8 notes where objects are made that live long, and makes later ones there old at once. In a server the same code makes both
 * kinds. Old garbage then keeps young objects alive: while a large collection is read, each scavenge copies
 * 15 MB and stops the server for 15 ms, instead of half a millisecond. Writes cost the same either way.
 *
 * Little survives a scavenge, so to wake helper threads for it, and to wait until these have a processor, costs more than they save.
 *
 * Node 20 to 26 have these flags (`node --v8-options`); one that lacks them only prints a line.
 */
import { setFlagsFromString } from 'node:v8';

export function tuneCollector(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
  setFlagsFromString('--no-parallel-scavenge');
}
