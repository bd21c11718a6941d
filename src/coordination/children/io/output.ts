/** Splits the output of a child process into lines, and interprets them. */

/** The maximum line length. Longer lines are split, so that a broken child cannot fill its parent's memory. */
const LINE_CHARACTERS_MAX = 16_384;

/** Cuts text that arrives in pieces into lines, without their line ends. */
export class LineSplitter {
  readonly #onLine: (line: string) => void;
  #rest = '';

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  push(text: string): void {
    const lines = (this.#rest + text).split('\n');
    this.#rest = lines.pop() ?? '';
    for (const line of lines) this.#onLine(line.replace(/\r$/, ''));
    while (this.#rest.length >= LINE_CHARACTERS_MAX) {
      this.#onLine(this.#rest.slice(0, LINE_CHARACTERS_MAX));
      this.#rest = this.#rest.slice(LINE_CHARACTERS_MAX);
    }
  }

  /** The output has ended. Text without a line end counts as a line, too. */
  end(): void {
    if (this.#rest !== '') this.#onLine(this.#rest);
    this.#rest = '';
  }
}

const READY = /^ready id=\S+ port=(?<port>\d{1,5}) peer-port=\d{1,5}$/;

/** The port in the line with which a slave reports that it is ready; undefined for any other line. */
export function readyPortOf(line: string): number | undefined {
  const port = READY.exec(line)?.groups?.['port'];
  return port === undefined ? undefined : Number(port);
}

/** Tags a child's log line with the child's id: as a prefix or, if the line is a JSON object, as a field. */
export function prefixedLine(id: string, line: string): string {
  const isObject = line.startsWith('{"') && line.endsWith('}');
  return isObject ? `{"slave":${JSON.stringify(id)},${line.slice(1)}` : `${id} | ${line}`;
}
