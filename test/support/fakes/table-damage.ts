/** Changes the tables' store of a slave behind its back, as a bad disk does. */
import { type Key, key } from '../../../src/common/ids.ts';
import { invariant } from '../../../src/common/invariant.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { dataKey } from '../../../src/slave/log/store-layout.ts';
import { P, type SlaveBench } from './slave-bench.ts';

/** A scrub is due after so long. */
export const SCRUB_MS = 30_000;

export function tamper({ tables }: SlaveBench, change: Change): void {
  invariant(tables.pending === 0, 'nothing else is on its way to the store');
  tables.commit([change], () => undefined);
  tables.completeNext();
}

const placeOf = (name: string): Buffer => dataKey(P, key(Buffer.from(name)));

/** The record is not found any more. */
export const hide = (bench: SlaveBench, name: Key | string): void =>
  tamper(bench, { kind: 'delete', key: placeOf(name) });

export const spoil = (bench: SlaveBench, name: Key | string): void => spoilAt(bench, placeOf(name));

/** One bit of what is stored there flips. */
export function spoilAt(bench: SlaveBench, storeKey: Buffer): void {
  const value = Buffer.from(bench.tables.get(storeKey) ?? []);
  value.writeUInt8(value.readUInt8(value.length - 1) ^ 1, value.length - 1);
  tamper(bench, { kind: 'put', key: storeKey, value });
}

/** Lets the next pass of the scrub begin, and runs it to its end. */
export function scrub(bench: SlaveBench): void {
  bench.wait(SCRUB_MS);
  do {
    bench.tick();
    bench.persist();
    bench.wait(100);
  } while (bench.state.scrub.next !== undefined);
}
