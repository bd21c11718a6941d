/** Buffer cursors for parsing requests and writing replies in place, without copies or intermediate objects. */

/** Received bytes, from `at` to `end`. A consumer advances `at` past the bytes that it has handled. */
export interface Input {
  readonly bytes: Buffer;
  at: number;
  readonly end: number;
}

/** Memory in which replies are written, one after the other. */
export interface Output {
  readonly buffer: Buffer;
  /** Where the next reply goes. */
  at: number;
}
