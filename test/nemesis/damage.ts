/** Real damage in the real files of a server, whether it runs or not. It knows no format beyond the size of a page. */
import { closeSync, openSync, readdirSync, readFileSync, rmSync, truncateSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';

import { below, type Prng } from '../../src/common/util/prng.ts';

export const DAMAGE_KINDS = ['flip', 'zero-page', 'zero-range', 'cut', 'delete'] as const;

export type DamageKind = (typeof DAMAGE_KINDS)[number];

export interface Damage {
  readonly kind: DamageKind;
  /** Below the server's directory. */
  readonly file: string;
  readonly offset: number;
  /** Which bit is flipped, or how many bytes of a range are zeroed. */
  readonly detail: number;
}

export const PAGE_BYTES = 4_096;

const RANGE_BYTES_MAX = 2_048;

/** The head of a page, or of a file; the last records of a WAL. */
const EDGE_BYTES = 64;

/** A flip is the commonest damage, and the hardest to notice. */
const KINDS_BY_WEIGHT: readonly DamageKind[] = ['flip', 'flip', 'flip', 'zero-page', ...DAMAGE_KINDS];

/** The folders in which a store sets its files aside. */
const ASIDE = /^damaged\.(\w+)$/;

export function oneOf<Item>(items: readonly Item[], random: Prng): Item {
  const item = items[below(random, items.length)];
  if (item === undefined) throw new Error('there is nothing to choose from');
  return item;
}

/** Those in use, by their paths below that directory. */
export function filesIn(dir: string, folder = ''): readonly string[] {
  const entries = readdirSync(join(dir, folder), { withFileTypes: true }).filter(
    ({ name }) => !ASIDE.test(name),
  );
  const paths = entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return filesIn(dir, path);
    return entry.isFile() ? [path] : [];
  });
  return paths.sort();
}

/** Changes whenever a store below that directory sets its files aside. It names the newest folder of each, since older ones are deleted. */
export function setAsideIn(dir: string): string {
  const folders = readdirSync(dir, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const names = folders.map(({ name }) => name).sort();
  const newest = Math.max(0, ...names.map((name) => Number(ASIDE.exec(name)?.[1]) || 0));
  const deeper = names.filter((name) => !ASIDE.test(name)).map((name) => setAsideIn(join(dir, name)));
  return [newest === 0 ? '' : join(dir, `damaged.${newest}`), ...deeper].filter((mark) => mark !== '').join();
}

/** Any file can be hit, but most often one with the keys: the tables or the WAL. */
export function damageIn(dir: string, random: Prng): Damage {
  const kind = oneOf(KINDS_BY_WEIGHT, random);
  const all = filesIn(dir);
  const ofKeys = all.filter((file) => !/(^|\/)(journal|coordination)\//.test(file));
  const tables = ofKeys.filter((file) => basename(file) === 'data.mdb');
  const segments = ofKeys.filter((file) => basename(file).startsWith('log.'));
  const among = oneOf([tables, tables, segments, all, all], random);
  const file = oneOf(among.length > 0 ? among : all, random);
  const offset = offsetIn(readFileSync(join(dir, file)), random);
  return {
    kind,
    file,
    offset,
    detail: kind === 'flip' ? below(random, 8) : 1 + below(random, RANGE_BYTES_MAX),
  };
}

/** Mostly a byte that is not zero, since files have much room that was never used. */
function offsetIn(bytes: Buffer, random: Prng): number {
  const used: number[] = [];
  for (let at = 0; at < bytes.length; at += 1) if (bytes[at] !== 0) used.push(at);
  if (used.length === 0) return 0;
  const some = oneOf(used, random);
  const edge = below(random, EDGE_BYTES);
  const pageHead = some - (some % PAGE_BYTES) + edge;
  const end = (used.at(-1) ?? 0) - edge;
  const offset = oneOf(
    [some, some, some, some, some, pageHead, pageHead, edge, end, below(random, bytes.length)],
    random,
  );
  return Math.max(0, Math.min(offset, bytes.length - 1));
}

/** In place, so that a server that has the file open or mapped sees it. */
export function inflict(dir: string, { kind, file, offset, detail }: Damage): void {
  const path = join(dir, file);
  if (kind === 'delete') return rmSync(path);
  if (kind === 'cut') return truncateSync(path, offset);
  const bytes = readFileSync(path);
  if (kind === 'flip') return overwrite(path, offset, Buffer.of((bytes[offset] ?? 0) ^ (1 << detail)));
  const [from, length] =
    kind === 'zero-page' ? [offset - (offset % PAGE_BYTES), PAGE_BYTES] : [offset, detail];
  overwrite(path, from, Buffer.alloc(Math.max(0, Math.min(length, bytes.length - from))));
}

function overwrite(path: string, offset: number, bytes: Buffer): void {
  const fd = openSync(path, 'r+');
  writeSync(fd, bytes, 0, bytes.length, offset);
  closeSync(fd);
}

export function damageText({ kind, file, offset, detail }: Damage): string {
  const texts: Readonly<Record<DamageKind, string>> = {
    flip: `bit ${detail} of byte ${offset} of ${file} is flipped`,
    'zero-page': `page ${Math.floor(offset / PAGE_BYTES)} of ${file} is zeroed`,
    'zero-range': `${detail} bytes from ${offset} of ${file} are zeroed`,
    cut: `${file} is cut off at ${offset}`,
    delete: `${file} is deleted`,
  };
  return texts[kind];
}
