/**
 * The scripts that a server knows: each is compiled when it first runs, and `EVALSHA` finds it by its name.
 *
 * When there are too many, the oldest are forgotten. Who asks for one of these hears `NOSCRIPT`, as after a restart of Redis,
 * and every client library then sends the text.
 */
import { scaledToMemory } from '../../common/memory-limit.ts';
import { Failure } from '../../common/reply.ts';
import { compile, type Script } from '../lua/script.ts';
import { sha1 } from '../lua/sha1.ts';

/** A script's name, and its text with one character for each byte. */
export interface NamedText {
  readonly sha: string;
  readonly text: string;
}

interface Known extends NamedText {
  /** Undefined until it runs here. */
  script: Script | undefined;
}

const BYTES_MAX = 64 << 20;

/** What a compiled script takes, at most, for each byte of its text. */
const BYTES_A_BYTE = 60;

/** What it costs to send a text, besides its bytes. */
const TEXT_BYTES = 256;

export class ScriptBook {
  /** Hears of each text that is new here or is loaded again, unless it comes from another server's book. */
  onLoaded: (text: string) => void = () => undefined;
  onFlushed: () => void = () => undefined;
  readonly #bytesMax: number;
  /** Both in the order in which they came. */
  readonly #bySha = new Map<string, Known>();
  /** V8 remembers a text's hash, so finding one again costs little. */
  readonly #byText = new Map<string, Known>();
  #bytes = 0;

  constructor(bytesMax = scaledToMemory(BYTES_MAX)) {
    this.#bytesMax = bytesMax;
  }

  /** `SCRIPT LOAD`: the script's name, or why the text is none. */
  load(text: Buffer): string | Failure {
    const known = this.#byText.get(text.toString('latin1'));
    const script = this.scriptOf(text);
    if (script instanceof Failure) return script;
    // Others may have forgotten it.
    if (known !== undefined) this.onLoaded(known.text);
    return script.sha;
  }

  /** The script, or why the text is none. */
  scriptOf(text: Buffer): Script | Failure {
    const known = this.#byText.get(text.toString('latin1'));
    if (known?.script !== undefined) return known.script;
    const script = compile(text);
    if (!(script instanceof Failure)) this.#keep(known ?? this.#loaded(text, script.sha), script);
    return script;
  }

  scriptNamed(sha: string): Script | undefined {
    const known = this.#bySha.get(sha);
    if (known === undefined) return undefined;
    const script = known.script ?? this.scriptOf(Buffer.from(known.text, 'latin1'));
    return script instanceof Failure ? undefined : script;
  }

  has(sha: string): boolean {
    return this.#bySha.has(sha);
  }

  /** Remembers a text for `EVALSHA`, without looking whether it is a script. */
  note(text: Buffer): NamedText {
    return this.#byText.get(text.toString('latin1')) ?? this.#loaded(text, sha1(text));
  }

  /** The same for a text from the book of another server. */
  learn(text: Buffer): void {
    if (!this.#byText.has(text.toString('latin1'))) this.#noted(text, sha1(text));
  }

  /** The newest texts that have so many bytes together, the oldest of them first. */
  newest(bytesMax: number): readonly string[] {
    const texts = [...this.#byText.keys()];
    let bytes = 0;
    return texts.slice(texts.findLastIndex(({ length }) => (bytes += TEXT_BYTES + length) > bytesMax) + 1);
  }

  textNamed(sha: string): NamedText | undefined {
    return this.#bySha.get(sha);
  }

  /** `SCRIPT FLUSH` */
  flush(): void {
    this.clear();
    this.onFlushed();
  }

  clear(): void {
    this.#bySha.clear();
    this.#byText.clear();
    this.#bytes = 0;
  }

  #loaded(bytes: Buffer, sha: string): Known {
    const known = this.#noted(bytes, sha);
    this.onLoaded(known.text);
    return known;
  }

  #noted(bytes: Buffer, sha: string): Known {
    const text = bytes.toString('latin1');
    const known: Known = { sha, text, script: undefined };
    this.#bySha.set(sha, known);
    this.#byText.set(text, known);
    this.#bytes += text.length;
    this.#shrink(known);
    return known;
  }

  #keep(known: Known, script: Script): void {
    known.script = script;
    this.#bytes += BYTES_A_BYTE * known.text.length;
    this.#shrink(known);
  }

  /** The one that is wanted now stays, however large it is. */
  #shrink(wanted: Known): void {
    for (const oldest of this.#bySha.values()) {
      if (this.#bytes <= this.#bytesMax) return;
      if (oldest === wanted) continue;
      this.#bySha.delete(oldest.sha);
      this.#byText.delete(oldest.text);
      this.#bytes -= oldest.text.length * (oldest.script === undefined ? 1 : 1 + BYTES_A_BYTE);
    }
  }
}
