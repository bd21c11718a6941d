/**
 * Reads files that hold one secret or password per line, for both servers and clients. Leading and trailing whitespace,
 * empty lines, carriage returns and a byte order mark are ignored.
 */
import { readFileSync, statSync } from 'node:fs';

import { trimmed } from '../util/trimmed.ts';
import { linesIn } from './plain-text.ts';

const READABLE_BY_OTHERS = 0o004;

/**
 * Reads a secrets file, with one character per byte. Throws an Error with a user-facing message if the file is missing or
 * world-readable.
 */
export function secretLinesOf(file: string): readonly string[] {
  const stat = statSync(file, { throwIfNoEntry: false });
  if (stat === undefined)
    throw new Error(`there is no file ${file}: run "(umask 077; openssl rand -base64 32 > ${file})"`);
  if (stat.isDirectory()) throw new Error(`${file} is a directory, not a file`);
  if ((stat.mode & READABLE_BY_OTHERS) !== 0)
    throw new Error(`every user of this machine can read ${file}: run "chmod 600 ${file}"`);
  return secretLinesIn(readFileSync(file), file);
}

export function secretLinesIn(bytes: Buffer, file?: string): readonly string[] {
  return linesIn(bytes, file)
    .map(trimmed)
    .filter((line) => line !== '');
}
