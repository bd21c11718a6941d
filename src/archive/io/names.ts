/**
 * The names of an archive's objects. Names sort by time, and carry enough information to plan a restore without reading
 * any object.
 *
 *     archive.json                               the format, the cluster, and a check value of the key
 *     log/2026-12-26T14/0311.123Z-LAG-ID-PARENT  a log segment, named by its end time
 *     part/BEGUN-ID/NUMBER                       a part of a base backup
 *     base/USABLE-ID-FIRST-PARTS                 its manifest: the first segment of its log, and how many parts it has
 *
 * A segment has all writes up to LAG milliseconds before its end time, and PARENT is the id of the previous segment.
 * BEGUN is when a base backup began, and USABLE the earliest time that it can restore. Ids are 12 random hex digits.
 */
import { randomInt } from 'node:crypto';

import type { Base, Parts } from '../catalog.ts';
import type { ArchiveSegment } from '../segment-tree.ts';

export const ABOUT = 'archive.json';

export const FOLDERS = { log: 'log/', part: 'part/', base: 'base/' } as const;

const ID_DIGITS = 12;
const HOUR_LENGTH = '2026-12-26T14'.length;

const ID = '([0-9a-f]{12})';
const HOUR = String.raw`\d{4}-\d\d-\d\dT\d\d`;
const REST = String.raw`\d{4}\.\d{3}Z`;
const SEGMENT = new RegExp(String.raw`^log/(${HOUR}/${REST})-(\d{1,15})-${ID}-${ID}$`);
const PART = new RegExp(String.raw`^part/(${HOUR}${REST})-${ID}/(\d{1,9})$`);
const BASE = new RegExp(String.raw`^base/(${HOUR}${REST})-${ID}-${ID}-(\d{1,9})$`);

export const newId = (): number => randomInt(1, 16 ** ID_DIGITS);

export const idText = (id: number): string => id.toString(16).padStart(ID_DIGITS, '0');

const idIn = (text = ''): number => Number.parseInt(text, 16);

const textOf = (time: number): string => new Date(time).toISOString().replaceAll(':', '');

const timeIn = (text = ''): number => Date.parse(text.replace(/T(\d\d)\/?(\d\d)/, 'T$1:$2:'));

/** A name that sorts just before all segments of this time or later. */
export function logFrom(time: number): string {
  const text = textOf(time);
  return `${FOLDERS.log}${text.slice(0, HOUR_LENGTH)}/${text.slice(HOUR_LENGTH)}`;
}

export const segmentName = ({ cutAt, complete, id, parent }: ArchiveSegment): string =>
  `${logFrom(cutAt)}-${cutAt - complete}-${idText(id)}-${idText(parent)}`;

export const partName = ({ begunAt, id }: Omit<Parts, 'numbers'>, number: number): string =>
  `${FOLDERS.part}${textOf(begunAt)}-${idText(id)}/${String(number).padStart(6, '0')}`;

export const baseName = ({ usableAt, id, first, parts }: Base): string =>
  `${FOLDERS.base}${textOf(usableAt)}-${idText(id)}-${idText(first)}-${parts}`;

/** Like `partIn` and `baseIn`, returns undefined for a name of another kind. */
export function segmentIn(name: string): ArchiveSegment | undefined {
  const [, time, lag, id, parent] = SEGMENT.exec(name) ?? [];
  const cutAt = timeIn(time);
  return cutAt >= 0
    ? { cutAt, complete: cutAt - Number(lag), id: idIn(id), parent: idIn(parent) }
    : undefined;
}

export function partIn(name: string): (Omit<Parts, 'numbers'> & { readonly number: number }) | undefined {
  const [, time, id, number] = PART.exec(name) ?? [];
  const begunAt = timeIn(time);
  return begunAt >= 0 ? { begunAt, id: idIn(id), number: Number(number) } : undefined;
}

export function baseIn(name: string): Base | undefined {
  const [, time, id, first, parts] = BASE.exec(name) ?? [];
  const usableAt = timeIn(time);
  return usableAt >= 0 ? { usableAt, id: idIn(id), first: idIn(first), parts: Number(parts) } : undefined;
}
