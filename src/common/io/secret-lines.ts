/**
 * Reads files that hold one secret or password per line, for both servers and clients. Leading and trailing whitespace,
 * empty lines, carriage returns and a byte order mark are ignored.
 */
import { readFileSync, statSync } from 'node:fs';

import { trimmed } from '../util/trimmed.ts';
import { linesIn, MARK } from './plain-text.ts';

const READABLE_BY_OTHERS = 0o004;

/** The content of a secrets file, as latin1 strings (one character per byte). */
export interface SecretLines {
  readonly lines: readonly string[];
  /**
   * The first line including the file's byte order mark; undefined without a mark. Programs that pass on the file's raw
   * bytes use this form, such as `redis-cli -a "$(cat FILE)"`, and so do servers of version 0.1.0.
   */
  readonly marked: string | undefined;
}

/** Reads a secrets file. Throws an Error with a user-facing message if the file is missing or world-readable. */
export function secretLinesOf(file: string): SecretLines {
  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat === undefined)
    throw new Error(`there is no file ${file}: run "(umask 077; openssl rand -base64 32 > ${file})"`);
  if (stat.isDirectory()) throw new Error(`${file} is a directory, not a file`);
  if ((stat.mode & READABLE_BY_OTHERS) !== 0)
    throw new Error(`every user of this machine can read ${file}: run "chmod 600 ${file}"`);
  return secretLinesIn(readFileSync(file));
}

export function secretLinesIn(bytes: Buffer): SecretLines {
  const lines = linesIn(bytes)
    .map(trimmed)
    .filter((line) => line !== '');
  const [first] = lines;
  const isMarked = first !== undefined && bytes.subarray(0, MARK.length).equals(MARK);
  return { lines, marked: isMarked ? withMark(first) : undefined };
}

export const withMark = (line: string): string => MARK.toString('latin1') + line;
