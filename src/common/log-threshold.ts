/** Which lines a log writes (`io/log.ts`). */

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The lowest level that a log and its children write. It may be changed while they are in use. */
export interface Threshold {
  level: LogLevel;
  /** Whether messages that Lua scripts log at Redis' level `verbose` are treated as `info`. */
  isVerbose: boolean;
}
