/**
 * Splits an append-only file into commands. Unlike the parser for clients, it does not accept inline commands.
 *
 *     #TS:1700000000 ⏎    *2 ⏎ $3 ⏎ DEL ⏎ $1 ⏎ k ⏎    …
 *
 * Invariants
 *   1. The commands do not depend on how the input is split into chunks.
 *   2. At most one command and one chunk are buffered.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { STRING_BYTES_MAX } from '../../../common/limits.ts';
import { damaged, type DumpError } from '../../rdb/dump-error.ts';

export interface LoggedCommand {
  readonly args: readonly Buffer[];
  /** The file offset of the command's first byte. */
  readonly offset: number;
}

const HASH = 0x23;
const STAR = 0x2a;
const DOLLAR = 0x24;
const CR = 0x0d;
const LF = 0x0a;

/** The maximum length of an annotation line, as in Redis. */
const LINE_BYTES_MAX = 1_024;

/** The size limit for one command. No server accepts a larger command. */
const COMMAND_BYTES_MAX = 2 * STRING_BYTES_MAX;

export const damagedAt = (offset: number, why: string): DumpError =>
  damaged(`is damaged at offset ${offset}: ${why}`);

export class CommandSplitter {
  #bytes = EMPTY;
  #at = 0;
  /** The offset of `#bytes` in the file. */
  #base: number;
  /** The chunks buffered until a long argument is complete, and how many of its bytes are still missing. */
  #held: Buffer[] = [];
  #lacking = 0;
  /** The file offset at which the current command begins. */
  #start: number;
  #args: Buffer[] = [];
  #missing = 0;

  /** `offset` is the file offset of the first command. */
  constructor(offset: number) {
    this.#base = offset;
    this.#start = offset;
  }

  /** The file offset just after the last complete command or annotation. */
  get whole(): number {
    return this.#start;
  }

  /** Yields the commands that this chunk completes. The caller must not reuse the chunk's memory. @throws DumpError */
  *push(chunk: Buffer): Generator<LoggedCommand> {
    this.#held.push(chunk);
    this.#lacking -= chunk.length;
    if (this.#lacking > 0) return;
    this.#bytes = Buffer.concat([this.#bytes.subarray(this.#at), ...this.#held]);
    this.#base = this.#base + this.#at;
    this.#at = 0;
    this.#held = [];
    this.#lacking = 0;
    while (this.#missing === 0 ? this.#head() : this.#argument()) {
      if (this.#missing > 0) continue;
      const command = { args: this.#args, offset: this.#start };
      this.#args = [];
      this.#start = this.#base + this.#at;
      if (command.args.length > 0) yield command;
    }
  }

  /** Reads an annotation or a command's header. Like `#argument`, returns false if more bytes are needed. */
  #head(): boolean {
    const isAnnotation = this.#bytes[this.#at] === HASH;
    const end = this.#lineEnd(isAnnotation ? HASH : STAR, 'no command begins there');
    if (end === undefined) return false;
    if (!isAnnotation) this.#missing = this.#number(end, 1, COMMAND_BYTES_MAX);
    this.#at = end;
    return true;
  }

  #argument(): boolean {
    const from = this.#lineEnd(DOLLAR, 'no argument begins there');
    if (from === undefined) return false;
    const to = from + this.#number(from, 0, STRING_BYTES_MAX);
    if (this.#base + to - this.#start > COMMAND_BYTES_MAX)
      throw damagedAt(this.#start, 'the command is too long');
    this.#lacking = Math.max(0, to + 2 - this.#bytes.length);
    if (this.#lacking > 0) return false;
    if (this.#bytes[to] !== CR || this.#bytes[to + 1] !== LF)
      throw this.#damaged('the argument does not match its declared length');
    this.#args.push(this.#bytes.subarray(from, to));
    this.#at = to + 2;
    this.#missing -= 1;
    return true;
  }

  /** The position just after the current line; undefined if the line is incomplete. */
  #lineEnd(first: number, otherwise: string): number | undefined {
    const bytes = this.#bytes;
    if (this.#at === bytes.length) return undefined;
    if (bytes[this.#at] !== first) throw this.#damaged(otherwise);
    for (let at = this.#at; at < bytes.length; at += 1) {
      if (bytes[at] === LF) return at + 1;
      if (at - this.#at > LINE_BYTES_MAX) throw this.#damaged('the line does not end');
    }
    return undefined;
  }

  #number(end: number, min: number, max: number): number {
    const text = this.#bytes.toString('latin1', this.#at + 1, end);
    const number = /^\d+\r?\n$/.test(text) ? Number(text) : -1;
    if (number < min || number > max) throw this.#damaged('it has no valid length');
    return number;
  }

  #damaged(why: string): DumpError {
    return damagedAt(this.#base + this.#at, why);
  }
}
