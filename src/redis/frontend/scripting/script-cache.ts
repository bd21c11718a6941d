/**
 * A server's script cache. A script is compiled when it first runs, and `EVALSHA` looks it up by its SHA1.
 *
 * Compiled scripts, texts from `EVAL` and texts from `SCRIPT LOAD` each have their own LRU limit. An evicted compiled
 * script is compiled again when needed. Texts from `SCRIPT LOAD` get far more room, since a client may never send them
 * again. A call to an evicted text gets `NOSCRIPT`, as after a restart of Redis.
 */
import { scaledToAmpleMemory, scaledToMemory } from '../../../common/memory/limits.ts';
import { Failure } from '../../../common/reply.ts';
import { codeBytesOf } from '../../lua/compiler/code.ts';
import { compile, type Script } from '../../lua/script.ts';
import { sha1 } from '../../../common/util/sha1.ts';

/** A script's SHA1, and its source as latin1. */
export interface NamedText {
  readonly sha: string;
  readonly text: string;
  /** The text's share of a command's fingerprint, once a slave has computed it. */
  textHash?: number;
}

export interface CachedScript extends NamedText {
  /** Whether the script came from `SCRIPT LOAD`. */
  readonly isLoaded: boolean;
}

interface Known extends CachedScript {
  /** The compiled script; undefined until it is needed here. */
  script: Script | undefined;
  isLoaded: boolean;
}

/** The memory limit for compiled scripts and texts from `EVAL` together. */
const BYTES_MAX = 64 << 20;

export const LOADED_BYTES_MAX = 512 << 20;

/** The fixed overhead of storing or sending a script's source. */
const TEXT_BYTES = 256;

const textBytesOf = ({ text }: Known): number => TEXT_BYTES + text.length;
const compiledBytesOf = ({ text }: Known): number => codeBytesOf(text);

export class ScriptCache {
  /** Called for each text that is new or loaded again, unless it comes from another server. */
  onLoaded: (known: CachedScript) => void = () => undefined;
  onFlushed: () => void = () => undefined;
  /** How many texts were evicted for lack of room. */
  evicted = 0;
  readonly #halfBytes: number;
  readonly #loadedBytesMax: number;
  readonly #bySha = new Map<string, Known>();
  /** The scripts by source. V8 caches a string's hash, so repeated lookups are cheap. */
  readonly #byText = new Map<string, Known>();
  /** The three LRU lists, least recently used first. */
  readonly #loaded = new Set<Known>();
  readonly #evaluated = new Set<Known>();
  readonly #compiled = new Set<Known>();
  /** A script that is known to be last in its lists. One call looks its script up several times. */
  #newest: Known | undefined;
  #textBytes = 0;
  /** The part of `#textBytes` that came from `SCRIPT LOAD`. */
  #loadedBytes = 0;
  #compiledBytes = 0;

  constructor(bytesMax = scaledToMemory(BYTES_MAX), loadedBytesMax = scaledToAmpleMemory(LOADED_BYTES_MAX)) {
    this.#loadedBytesMax = loadedBytesMax;
    this.#halfBytes = bytesMax / 2;
  }

  get size(): number {
    return this.#bySha.size;
  }

  /** The approximate memory use. */
  get bytes(): number {
    return this.#textBytes + this.#compiledBytes;
  }

  /** `SCRIPT LOAD`: returns the script's SHA1, or the compile error. */
  load(text: Buffer): string | Failure {
    const script = this.#byText.get(text.toString('latin1'))?.script ?? compile(text);
    if (script instanceof Failure) return script;
    const known = this.#enter(text, true);
    this.#keep(known, script);
    // Announced even if it was known here, since other servers may have evicted it.
    this.onLoaded(known);
    return script.sha;
  }

  /** The compiled script, or the compile error. */
  scriptOf(text: Buffer): Script | Failure {
    const known = this.#used(this.#byText.get(text.toString('latin1')));
    if (known?.script !== undefined) return known.script;
    const script = compile(text);
    if (!(script instanceof Failure)) this.#keep(known ?? this.#announced(text), script);
    return script;
  }

  scriptNamed(sha: string): Script | undefined {
    const known = this.#used(this.#bySha.get(sha));
    if (known === undefined) return undefined;
    const script = known.script ?? this.scriptOf(Buffer.from(known.text, 'latin1'));
    return script instanceof Failure ? undefined : script;
  }

  has(sha: string): boolean {
    return this.#bySha.has(sha);
  }

  /** Remembers a text for `EVALSHA`, without compiling it. */
  note(text: Buffer): NamedText {
    return this.#used(this.#byText.get(text.toString('latin1'))) ?? this.#announced(text);
  }

  /** Remembers a text from another server, without compiling or announcing it. */
  learn(text: Buffer, isLoaded: boolean): void {
    this.#enter(text, isLoaded);
  }

  /** The texts that would be evicted last, up to `bytesMax` in total, in eviction order. */
  newest(bytesMax: number): readonly CachedScript[] {
    const all = [...this.#evaluated, ...this.#loaded];
    let bytes = 0;
    return all.slice(all.findLastIndex((known) => (bytes += textBytesOf(known)) > bytesMax) + 1);
  }

  textNamed(sha: string): NamedText | undefined {
    return this.#used(this.#bySha.get(sha));
  }

  /** `SCRIPT FLUSH` */
  flush(): void {
    this.clear();
    this.onFlushed();
  }

  clear(): void {
    for (const all of [this.#bySha, this.#byText, this.#loaded, this.#evaluated, this.#compiled]) all.clear();
    this.#newest = undefined;
    this.#textBytes = this.#loadedBytes = this.#compiledBytes = 0;
  }

  #used(known: Known | undefined): Known | undefined {
    if (known === undefined || known === this.#newest) return known;
    this.#newest = known;
    moveToEnd(known.isLoaded ? this.#loaded : this.#evaluated, known);
    if (known.script !== undefined) moveToEnd(this.#compiled, known);
    return known;
  }

  #announced(bytes: Buffer): Known {
    const known = this.#enter(bytes, false);
    this.onLoaded(known);
    return known;
  }

  #enter(bytes: Buffer, isLoaded: boolean): Known {
    const known = this.#byText.get(bytes.toString('latin1')) ?? this.#add(bytes);
    if (isLoaded) this.#evaluated.delete(known);
    if (isLoaded && !known.isLoaded) this.#loadedBytes += textBytesOf(known);
    known.isLoaded ||= isLoaded;
    this.#newest = undefined;
    this.#used(known);
    this.#makeRoomFor(known);
    return known;
  }

  #add(bytes: Buffer): Known {
    const known: Known = {
      sha: sha1(bytes),
      text: bytes.toString('latin1'),
      script: undefined,
      isLoaded: false,
    };
    this.#bySha.set(known.sha, known);
    this.#byText.set(known.text, known);
    this.#textBytes += textBytesOf(known);
    return known;
  }

  /** Evicts the least recently used texts. `wanted` stays, however large it is. */
  #makeRoomFor(wanted: Known): void {
    const { isLoaded } = wanted;
    const texts = isLoaded ? this.#loaded : this.#evaluated;
    for (const oldest of texts) {
      const fits = isLoaded
        ? this.#loadedBytes <= this.#loadedBytesMax
        : this.#textBytes - this.#loadedBytes <= this.#halfBytes;
      if (fits || oldest === wanted) return;
      if (isLoaded) this.#loadedBytes -= textBytesOf(oldest);
      this.#dropCompiled(oldest);
      texts.delete(oldest);
      this.#bySha.delete(oldest.sha);
      this.#byText.delete(oldest.text);
      this.#textBytes -= textBytesOf(oldest);
      this.evicted += 1;
    }
  }

  #keep(known: Known, script: Script): void {
    if (known.script !== undefined) return;
    known.script = script;
    this.#compiledBytes += compiledBytesOf(known);
    for (const oldest of this.#compiled) {
      if (this.#compiledBytes <= this.#halfBytes) break;
      this.#dropCompiled(oldest);
    }
    this.#compiled.add(known);
  }

  #dropCompiled(known: Known): void {
    if (!this.#compiled.delete(known)) return;
    known.script = undefined;
    this.#compiledBytes -= compiledBytesOf(known);
  }
}

function moveToEnd(all: Set<Known>, known: Known): void {
  all.delete(known);
  all.add(known);
}
