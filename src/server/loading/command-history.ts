/** The checksums of the last commands of append-only data. They show whether another machine's commands are part of it. */
import { type Commands, TAIL_COMMANDS } from '../../common/dump-load.ts';
import { checksum } from '../../common/util/checksum.ts';
import { isWord } from '../../redis/commands/parse/word.ts';

/** A replica that is further behind cannot be told from a stranger. */
const KEPT_COMMANDS = 4 << 20;

/** A master logs these by itself, when keys and fields expire. */
const DELETIONS = ['del', 'unlink', 'hdel'];

export class CommandHistory {
  readonly #ring = new Uint32Array(KEPT_COMMANDS);
  #count = 0;
  #print = 0;
  /** Those of an open transaction. If the file ends within it, they are not loaded. */
  #queued: number[] = [];
  #transactionAt: number | undefined;

  /** `transactionAt`: the offset of its `MULTI`. `SELECT` does not count, since a replica's file may have others than its master's. */
  add(args: readonly Buffer[], transactionAt?: number): void {
    if (transactionAt !== this.#transactionAt) this.#noteQueued();
    this.#transactionAt = transactionAt;
    const [name, ...words] = args;
    if (name === undefined || isWord(name, 'select')) return;
    const first = checksum(Buffer.from(name.toString('latin1').toLowerCase(), 'latin1'));
    const sum = words.reduce((seed, word) => checksum(word, seed), first);
    const isDeletion = DELETIONS.some((one) => isWord(name, one));
    const marked = (sum & ~1) | Number(isDeletion);
    if (transactionAt === undefined) this.#note(marked);
    else this.#queued.push(marked);
  }

  /** A file is over, of which so many bytes count. */
  endFile(bytes: number): void {
    if (this.#transactionAt === bytes) this.#queued = [];
    this.#noteQueued();
  }

  #noteQueued(): void {
    for (const sum of this.#queued.splice(0)) this.#note(sum);
  }

  #note(sum: number): void {
    this.#ring[this.#count % KEPT_COMMANDS] = sum;
    this.#print = (Math.imul(this.#print, 31) + sum) >>> 0;
    this.#count += 1;
  }

  /** Undefined if there are none. */
  get commands(): Commands | undefined {
    const length = Math.min(this.#count, TAIL_COMMANDS);
    const tail = Array.from({ length }, (_, at) => this.#at(this.#count - length + at));
    if (length === 0) return undefined;
    return { print: this.#print, tail, isRepeated: this.#includes(tail, this.#count - 1) };
  }

  /** Whether these commands go on from another machine's last ones. A few may recur by chance, so they must be the first. */
  continues(tail: readonly number[]): boolean {
    return this.#includes(
      tail,
      tail.length < TAIL_COMMANDS ? Math.min(tail.length, this.#count) : this.#count,
    );
  }

  /** `count`: among so many of the first commands. */
  #includes(run: readonly number[], count: number): boolean {
    const first = Math.max(0, this.#count - KEPT_COMMANDS);
    for (let from = count - run.length; from >= first; from -= 1)
      if (this.#at(from) === run[0] && run.every((one, at) => this.#at(from + at) === one)) return true;
    return false;
  }

  #at(index: number): number {
    return this.#ring[index % KEPT_COMMANDS] ?? 0;
  }
}
