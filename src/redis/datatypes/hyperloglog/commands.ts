/**
 * PFADD, PFCOUNT and PFMERGE, on strings in the format of Redis (`encoding.ts`).
 *
 * PFCOUNT is a read, so that a follower can answer it. It uses a cached count, but unlike Redis it never stores one.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { key } from '../../../common/ids.ts';
import { OK } from '../../../common/reply.ts';
import { INTEGER_MAX, INTEGER_MIN } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import type { Entry, Write } from '../../keyspace/write-set.ts';
import {
  cachedCountOf,
  checkHead,
  EMPTY_HYPERLOGLOG,
  encoded,
  isDense,
  mergeInto,
  raise,
  rankAt,
  setRank,
  staleCopyOf,
} from './encoding.ts';
import { estimateOf, observationOf, REGISTERS } from './registers.ts';

const scratch = new Uint8Array(REGISTERS);

/** A command needs one set of registers at a time. Allocating it would take most of the time of a sparse PFADD. */
const noRegisters = (): Uint8Array => scratch.fill(0);

/** @throws CommandError if the key holds something other than a HyperLogLog. */
function hyperLogLogAt(name: Buffer, data: Data): Entry | undefined {
  const found = data.get(key(name));
  if (found !== undefined) checkHead(found.value);
  return found;
}

const pfadd: Write = (args, writeSet) => {
  const name = argument(args, 1);
  const existing = hyperLogLogAt(name, writeSet);
  const before = existing?.value ?? EMPTY_HYPERLOGLOG;
  const elements = args.slice(2);
  const raised = isDense(before)
    ? denseWith(before, elements)
    : sparseWith(before, elements, writeSet.encodingLimits.sparseBytes);
  if (raised === undefined && existing !== undefined) return 0;
  writeSet.edit(key(name), raised ?? staleCopyOf(before), existing?.expiresAt);
  return 1;
};

/** Adds elements to a copy of a dense HyperLogLog. Returns undefined if no register changes. */
function denseWith(before: Buffer, elements: readonly Buffer[]): Buffer | undefined {
  let value: Buffer | undefined;
  for (const element of elements) {
    const { index, rank } = observationOf(element);
    if (rank > rankAt(value ?? before, index)) setRank((value ??= staleCopyOf(before)), index, rank);
  }
  return value;
}

/** Adds elements to a copy of a sparse HyperLogLog. Returns undefined if no register changes. */
function sparseWith(before: Buffer, elements: readonly Buffer[], bytesMax: number): Buffer | undefined {
  if (elements.length === 0) return undefined;
  const registers = mergeInto(noRegisters(), before);
  let hasRisen = false;
  for (const element of elements) {
    const { index, rank } = observationOf(element);
    if (raise(registers, index, rank)) hasRisen = true;
  }
  return hasRisen ? encoded(before, registers, bytesMax) : undefined;
}

function unionOf(names: readonly Buffer[], data: Data): { registers: Uint8Array; isSparse: boolean } {
  const union = { registers: noRegisters(), isSparse: true };
  for (const name of names) {
    noteWork();
    const value = hyperLogLogAt(name, data)?.value ?? EMPTY_HYPERLOGLOG;
    mergeInto(union.registers, value);
    if (isDense(value)) union.isSparse = false;
  }
  return union;
}

const pfcount: Read = (args, data) => {
  if (args.length > 2) return countOf(unionOf(args.slice(1), data).registers);
  const value = hyperLogLogAt(argument(args, 1), data)?.value ?? EMPTY_HYPERLOGLOG;
  return cachedCountOf(value) ?? countOf(mergeInto(noRegisters(), value));
};

/** The estimated count. Only forged registers can overflow 64 bits, and Redis then returns the lowest integer. */
function countOf(registers: Uint8Array): bigint {
  const estimate = estimateOf(registers);
  return estimate <= INTEGER_MAX ? BigInt(estimate) : INTEGER_MIN;
}

/** The destination's current value is merged, too. */
const pfmerge: Write = (args, writeSet) => {
  const { registers, isSparse } = unionOf(args.slice(1), writeSet);
  const name = key(argument(args, 1));
  const existing = writeSet.get(name);
  writeSet.edit(
    name,
    encoded(
      existing?.value ?? EMPTY_HYPERLOGLOG,
      registers,
      isSparse ? writeSet.encodingLimits.sparseBytes : 0,
    ),
    existing?.expiresAt,
  );
  return OK;
};

export const hyperLogLogCommands: readonly Row[] = [
  write('pfadd', pfadd, 'Add elements to a HyperLogLog', { event: 'pfadd' }),
  read('pfcount', pfcount, 'Estimate the number of distinct elements', {
    remark: 'does not cache its count in the value, because that would be a write to every disk',
  }),
  write('pfmerge', pfmerge, 'Merge HyperLogLogs', { event: 'pfadd' }),
];
