/** A size-limited output buffer for the JSON text of a document that is being read from an RDB dump. */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { joined } from '../../../../common/util/slices.ts';

/** Why a dumped document could not be turned into JSON text. */
export type Flaw = 'invalid' | 'too deep' | 'too large';

/** The number of characters that are escaped at once, and that are buffered before they are encoded as bytes. */
const RUN_LENGTH = 1 << 16;

export class FlawError extends Error {
  override readonly name = 'FlawError';
  readonly flaw: Flaw;

  constructor(flaw: Flaw) {
    super(flaw);
    this.flaw = flaw;
  }
}

/** Accumulates JSON text, and throws a `FlawError` when it becomes too long. */
export class TextBuffer {
  readonly #runs: Buffer[] = [];
  readonly #encoding: 'utf8' | 'latin1';
  #run = '';
  #bytesLeft: number;

  /** `encoding` is `latin1` if the input strings hold raw bytes, one per character. */
  constructor(bytesMax: number, encoding: 'utf8' | 'latin1') {
    this.#bytesLeft = bytesMax;
    this.#encoding = encoding;
  }

  put(text: string): void {
    this.#run += text;
    if (this.#run.length >= RUN_LENGTH) this.#endRun();
  }

  putString(string: string): void {
    this.put('"');
    for (let from = 0; from < string.length;) {
      const last = from + RUN_LENGTH - 1;
      // A surrogate pair stays together.
      const to = last + ((string.codePointAt(last) ?? 0) > 0xff_ff ? 2 : 1);
      this.put(JSON.stringify(string.slice(from, to)).slice(1, -1));
      from = to;
    }
    this.put('"');
  }

  end(): Buffer {
    this.#endRun();
    return joined(this.#runs);
  }

  #endRun(): void {
    noteWork();
    const bytes = Buffer.from(this.#run, this.#encoding);
    this.#bytesLeft -= bytes.length;
    if (this.#bytesLeft < 0) throw new FlawError('too large');
    this.#runs.push(bytes);
    this.#run = '';
  }
}
