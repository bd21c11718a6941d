/**
 * Reads the prompt's input from a terminal with node:readline: with editing, completion and a history file. If the output is a pipe,
 * it reads plain lines.
 *
 * Ctrl-C interrupts the command that is running. If there is none, it clears the line; on an empty line it ends the
 * prompt, as Ctrl-D does.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { createInterface, type Interface } from 'node:readline';
import { StringDecoder } from 'node:string_decoder';

import type { Conversation, ConversationOptions } from '../world.ts';

const HISTORY_LINES_MAX = 1_000;

/** The replacement character, which readline substitutes for invalid UTF-8. A user may also type it deliberately. */
const REPLACED = '\ufffd';

export interface ConversationPlace {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
  /** Whether the output is a terminal. The input always is. */
  readonly terminal: boolean;
  /** Undefined if no history is kept. */
  readonly historyFile: string | undefined;
  /** Ends the prompt. */
  readonly signal: AbortSignal;
}

export class ReadlineConversation implements Conversation {
  readonly #interface: Interface;
  readonly #place: ConversationPlace;
  readonly #options: ConversationOptions;
  /** Lines that were typed ahead, before `next` was called. */
  readonly #ahead: string[] = [];
  #waiting: ((line: string | undefined) => void) | undefined;
  #interrupt: (() => void) | undefined;
  #history: readonly string[];
  #closed = false;
  /** The terminal has sent bytes that are not UTF-8 since the last line. */
  #isGarbled = false;

  constructor(place: ConversationPlace, options: ConversationOptions) {
    this.#place = place;
    this.#options = options;
    this.#history = place.terminal ? readHistory(place.historyFile) : [];
    this.#watchBytes();
    this.#interface = createInterface({
      input: place.input,
      ...(place.terminal ? { output: place.output } : {}),
      terminal: place.terminal,
      history: [...this.#history],
      historySize: HISTORY_LINES_MAX,
      removeHistoryDuplicates: true,
      completer: (typed: string) => options.complete(typed),
    });
    this.#listen();
    place.signal.addEventListener('abort', () => {
      this.#interface.close();
    });
  }

  next(prompt: string): Promise<string | undefined> {
    const ready = this.#ahead.shift();
    if (ready !== undefined || this.#closed) return Promise.resolve(ready);
    return new Promise((resolve) => {
      this.#waiting = resolve;
      if (!this.#place.terminal) {
        this.#interface.resume();
        return;
      }
      this.#interface.setPrompt(prompt);
      this.#interface.prompt();
    });
  }

  onInterrupt(callback: () => void): () => void {
    this.#interrupt = callback;
    return () => {
      this.#interrupt = undefined;
    };
  }

  close(): Promise<void> {
    if (!this.#closed) this.#interface.close();
    if (this.#place.terminal)
      writeHistory(
        this.#place.historyFile,
        this.#history.filter((line) => this.#options.worthKeeping(line)),
      );
    return Promise.resolve();
  }

  /** Must be attached before readline's listener, so that `#isGarbled` is up to date when a line is complete. */
  #watchBytes(): void {
    const decoder = new StringDecoder('utf8');
    this.#place.input.on('data', (chunk: Buffer) => {
      this.#isGarbled ||= decoder.write(chunk).includes(REPLACED) && !chunk.includes(REPLACED);
    });
  }

  /** Refuses a line that was garbled by invalid UTF-8, and tells the user. */
  #refuses(line: string): boolean {
    const isWrong = this.#isGarbled && line.includes(REPLACED);
    this.#isGarbled = false;
    if (isWrong)
      this.#place.output.write(
        'the terminal has sent bytes that are not UTF-8: set it to UTF-8, or write them as "\\xfc"\n',
      );
    return isWrong;
  }

  #listen(): void {
    this.#interface.on('line', (line: string) => {
      if (this.#refuses(line)) {
        this.#interface.prompt();
        return;
      }
      if (!this.#place.terminal) this.#interface.pause();
      if (this.#waiting === undefined) this.#ahead.push(line);
      else this.#hand(line);
    });
    this.#interface.on('history', (lines: readonly string[]) => {
      this.#history = [...lines];
    });
    this.#interface.on('SIGINT', () => {
      this.#onSigint();
    });
    this.#interface.on('close', () => {
      this.#closed = true;
      this.#hand(undefined);
    });
  }

  #hand(line: string | undefined): void {
    const waiting = this.#waiting;
    this.#waiting = undefined;
    waiting?.(line);
  }

  #onSigint(): void {
    if (this.#interrupt !== undefined) {
      this.#interrupt();
      return;
    }
    if (this.#interface.line === '') {
      this.#place.output.write('\n');
      this.#interface.close();
      return;
    }
    // As in a shell: the old line stays readable above, and Ctrl-U clears the new one.
    this.#place.output.write('^C\n');
    this.#interface.write(null, { ctrl: true, name: 'e' }); // eslint-disable-line eslint-js/no-restricted-syntax -- readline's own sign for "a key, no text".
    this.#interface.write(null, { ctrl: true, name: 'u' }); // eslint-disable-line eslint-js/no-restricted-syntax -- as above.
    this.#interface.prompt();
  }
}

/** Newest first, as readline wants it. Empty if there is no readable file. */
function readHistory(path: string | undefined): readonly string[] {
  if (path === undefined) return [];
  try {
    const lines = readFileSync(path, 'utf8').split('\n');
    return lines
      .filter((line) => line !== '')
      .slice(-HISTORY_LINES_MAX)
      .reverse();
  } catch {
    return [];
  }
}

/** Saves the history. Errors are ignored, since the user is exiting anyway. */
function writeHistory(path: string | undefined, newestFirst: readonly string[]): void {
  if (path === undefined || newestFirst.length === 0) return;
  try {
    const lines = newestFirst.slice(0, HISTORY_LINES_MAX).reverse();
    // The history contains values, so only its owner may read it.
    writeFileSync(path, lines.map((line) => `${line}\n`).join(''), { mode: 0o600 });
  } catch {
    return;
  }
}
