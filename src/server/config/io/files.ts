/** Reads a `redis.conf` and the files that it includes, in any supported text encoding. */
import { closeSync, existsSync, openSync, readdirSync, readSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { addAll } from '../../../common/util/add-to.ts';
import { DamagedText, linesIn } from '../../../common/io/plain-text.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import { matchesExactly } from '../../../common/glob/glob.ts';
import { type Complaint, complaintAbout, type Directive, directivesIn } from '../directives.ts';

/** Redis' sample file has 120 KB with all its comments. A file above this limit is something else, such as a dump. */
export const FILE_BYTES_MAX = 1024 * 1024;

/** The limit on included files. If each file included the next one twice, their number would grow exponentially. */
const FILES_MAX = 256;

const INPUT_WAIT_MS = 10;

/** Reads to the end of the file. @throws an Error with a message for the user. */
export function bytesOf(descriptor: number): Buffer {
  const bytes = Buffer.alloc(FILE_BYTES_MAX + 1);
  let length = 0;
  for (let count = -1; count !== 0 && length < bytes.length; length += count)
    count = readSome(descriptor, bytes.subarray(length));
  if (length > FILE_BYTES_MAX) throw new Error('too large for a configuration');
  return bytes.subarray(0, length);
}

/** Like `readSync`, but retries on EAGAIN, since standard input may be a non-blocking pipe. */
function readSome(descriptor: number, into: Buffer): number {
  for (;;) {
    try {
      return readSync(descriptor, into);
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, INPUT_WAIT_MS);
    }
  }
}

/** Collects the directives of config files in order, expanding each `include`. */
export class ConfigFiles {
  readonly directives: (Directive | Complaint)[] = [];
  /** The stack of files being read, each included by the one before. */
  readonly #open: string[] = [];
  #files = 0;
  /**
   * The base of relative `include` paths. It follows the `dir` directive, at which Redis changes its working directory.
   */
  #dir = '.';

  /** `by` is the `include` directive that names the file. */
  addFile(name: string, by?: Directive): void {
    const complain = (why: string): void =>
      void this.directives.push(by === undefined ? `${name}: ${why}` : complaintAbout(by, `${name}: ${why}`));
    this.#files += 1;
    if (this.#files === FILES_MAX + 1) complain(`more than ${FILES_MAX} files are included`);
    if (this.#files > FILES_MAX) return;
    const found = contentOf(name);
    if (typeof found === 'string') return complain(found);
    if (this.#open.includes(found.identity)) return complain('includes itself');
    this.#open.push(found.identity);
    this.addText(name, found.bytes);
    this.#open.pop();
  }

  addText(name: string, bytes: Buffer): void {
    try {
      this.add(directivesIn(name, linesIn(bytes, name)));
    } catch (error) {
      if (!(error instanceof DamagedText)) throw error;
      this.directives.push(error.message);
    }
  }

  add(directives: readonly (Directive | Complaint)[]): void {
    for (const one of directives) {
      if (typeof one !== 'string' && one.name === 'dir') this.#dir = one.args[0]?.toString() ?? this.#dir;
      if (typeof one !== 'string' && one.name === 'include') this.#include(one);
      else this.directives.push(one);
    }
  }

  #include(by: Directive): void {
    const [pattern, ...more] = by.args.map((arg) => arg.toString());
    if (pattern === undefined || more.length > 0)
      return void this.directives.push(complaintAbout(by, 'needs one path, in quotes if it has blanks'));
    const path = resolve(this.#dir, pattern);
    try {
      for (const name of WILDCARD.test(pattern) ? filesMatching(path) : [path]) this.addFile(name, by);
    } catch (error) {
      this.directives.push(complaintAbout(by, messageOf(error)));
    }
  }
}

function contentOf(name: string): { readonly identity: string; readonly bytes: Buffer } | Complaint {
  try {
    const descriptor = openSync(name, 'r');
    try {
      // A pipe has no path.
      return { identity: statSync(name).isFile() ? realpathSync(name) : name, bytes: bytesOf(descriptor) };
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    return codeOf(error) === 'ENOENT' ? 'there is no such file' : messageOf(error);
  }
}

const WILDCARD = /[*?[]/;

/**
 * Matches files like glob(3): sorted, and hidden files only if the pattern begins with a dot. The result may be empty.
 */
function filesMatching(pattern: string): readonly string[] {
  let found: readonly string[] = ['/'];
  for (const part of pattern.split('/')) {
    const next: string[] = [];
    for (const folder of found)
      addAll(next, WILDCARD.test(part) ? entriesMatching(folder, part) : [join(folder, part)]);
    found = next.filter((path) => existsSync(path));
  }
  return found;
}

function entriesMatching(folder: string, part: string): readonly string[] {
  if (!statSync(folder).isDirectory()) return [];
  return readdirSync(folder)
    .filter(
      (name) =>
        (part.startsWith('.') || !name.startsWith('.')) && matchesExactly(part.replaceAll('[!', '[^'), name),
    )
    .sort()
    .map((name) => join(folder, name));
}
