/** Which lines a log writes (`io/log.ts`). */

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The lowest level that a log and its children write. It may be changed while they are in use. */
export interface Threshold {
  level: LogLevel;
  /** Whether scripts' lines of Redis' level `verbose` count as `info`. */
  isVerbose: boolean;
}
