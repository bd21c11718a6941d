/** Redis' `loglevel`, and what it means for the log of a server. */
import type { LogLevel, Threshold } from '../../common/log-threshold.ts';
import type { Named } from './rewrites.ts';
import type { Settings } from './settings.ts';

export const LOGLEVEL = 'loglevel';

/** Maps each `loglevel` to our level. Even `nothing` logs errors, since they explain why a server exits. */
const LEVELS: Readonly<Record<string, LogLevel>> = {
  debug: 'debug',
  notice: 'info',
  verbose: 'info',
  warning: 'warn',
  nothing: 'error',
};

export const levelOf = (loglevel: string): LogLevel => LEVELS[loglevel] ?? 'info';

/** What CONFIG shows for this `--log-level`. */
export const loglevelFor = (level: LogLevel): Named => [
  LOGLEVEL,
  Object.keys(LEVELS).find((name) => LEVELS[name] === level) ?? 'notice',
];

/** Keeps the logger's threshold in sync with the `loglevel` setting. */
export function followLoglevel(settings: Settings, threshold: Threshold | undefined): void {
  if (threshold === undefined) return;
  settings.follow(() => {
    const loglevel = settings.shownOf(LOGLEVEL);
    threshold.level = levelOf(loglevel);
    threshold.isVerbose = loglevel === 'verbose';
  });
}
