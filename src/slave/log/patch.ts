/**
 * A patch is a diff that is logged instead of a long string or page in which little has changed.
 *
 *     u32 length of the new value │ for each run: u16 offset │ u16 length │ bytes
 *
 * A patch only overwrites bytes in place, and includes all bytes beyond the old value's end. So a new replica ends up
 * with the right value after replaying all patches, even if its snapshot already had a later version of the value (G7).
 */
import { databaseOf, type Key, PAGES } from '../../common/ids.ts';
import type { KeyMap } from '../../common/util/key-map.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import type { Effect } from '../../redis/keyspace/write-set.ts';

export type LoggedEffect =
  | Effect
  | { readonly kind: 'patch'; readonly key: Key; readonly value: Buffer; readonly expiresAt: number };

/** The value sizes that are patched. Shorter values are not worth comparing, and longer ones overflow 16 bits. */
const VALUE_BYTES = { min: 512, max: 0xffff };

const HEAD_BYTES = 4;
const RUN_HEAD_BYTES = 4;

/** The granularity of the comparison. */
const BLOCK_BYTES = 16;

/** The maximum size of a patch, as a fraction of the new value's size. */
const SHARE_MAX = 1 / 4;

/**
 * The smallest B+ tree page worth patching. Pages of at least this size mostly hold pieces of long strings, which are
 * edited in place. The pages of collections patch poorly, since edits shift their bytes.
 */
const PAGE_BYTES_MIN = 2_048;

export function isWorthPatching(effect: Effect): boolean {
  if (effect.kind !== 'put') return false;
  if (effect.isEdit === true) return effect.value.length >= VALUE_BYTES.min;
  return effect.value.length >= PAGE_BYTES_MIN && databaseOf(effect.key) === PAGES;
}

/** Replaces puts with patches where that pays. `bases` has the previous values of some of the keys. */
export function withPatches(
  effects: readonly Effect[],
  bases: KeyMap<Buffer> | undefined,
): readonly LoggedEffect[] {
  if (bases === undefined) return effects;
  return effects.map((effect) => {
    if (effect.kind === 'delete' || effect.isCollection) return effect;
    const { key, expiresAt } = effect;
    const base = bases.get(key);
    const value = base && patchOf(base, effect.value);
    return value === undefined ? effect : { kind: 'patch', key, value, expiresAt };
  });
}

class Runs {
  readonly list: { readonly from: number; to: number }[] = [];
  bytes = HEAD_BYTES;

  add(from: number, to: number): void {
    const last = this.list.at(-1);
    if (last?.to === from) last.to = to;
    else this.list.push({ from, to });
    this.bytes += to - from + (last?.to === to ? 0 : RUN_HEAD_BYTES);
  }
}

/** Undefined if too much has changed. */
export function patchOf(before: Buffer, after: Buffer): Buffer | undefined {
  if (after.length > VALUE_BYTES.max) return undefined;
  const runs = new Runs();
  const bytesMax = SHARE_MAX * after.length;
  const compare = (from: number, to: number): void => {
    if (runs.bytes > bytesMax || before.compare(after, from, to, from, to) === 0) return;
    if (to - from <= BLOCK_BYTES) return runs.add(from, to);
    const middle = (from + to) >>> 1;
    compare(from, middle);
    compare(middle, to);
  };
  compare(0, Math.min(before.length, after.length));
  if (after.length > before.length) runs.add(before.length, after.length);
  return runs.bytes > bytesMax ? undefined : encoded(runs, after);
}

function encoded({ list, bytes }: Runs, value: Buffer): Buffer {
  const patch = roomFor(bytes);
  let at = patch.writeUInt32BE(value.length);
  for (const { from, to } of list) {
    at = patch.writeUInt16BE(to - from, patch.writeUInt16BE(from, at));
    at += value.copy(patch, at, from, to);
  }
  return patch;
}

/** Whether arbitrary bytes are a well-formed patch. */
export function isPatch(patch: Buffer): boolean {
  const length = patch.length < HEAD_BYTES ? Infinity : patch.readUInt32BE();
  let at = HEAD_BYTES;
  while (at + RUN_HEAD_BYTES <= patch.length) {
    const runBytes = patch.readUInt16BE(at + 2);
    if (patch.readUInt16BE(at) + runBytes > length) return false;
    at += RUN_HEAD_BYTES + runBytes;
  }
  return at === patch.length && length <= VALUE_BYTES.max;
}

/** Applies a patch, and returns the result in a new buffer. */
export function patched(before: Buffer, patch: Buffer): Buffer {
  const value = Buffer.alloc(patch.readUInt32BE());
  before.copy(value);
  for (let at = HEAD_BYTES; at < patch.length;) {
    const from = at + RUN_HEAD_BYTES;
    const to = from + patch.readUInt16BE(at + 2);
    patch.copy(value, patch.readUInt16BE(at), from, to);
    at = to;
  }
  return value;
}
