/** Writes the lines of `redis.log` to a server's log. */
import type { Log } from '../../../../common/io/log.ts';
import type { InterpreterOptions } from '../interpreter.ts';

/** The log levels that correspond to Redis' debug, verbose, notice and warning. */
const LEVELS = ['debug', 'debug', 'info', 'warn'] as const;
const VERBOSE_LEVELS = ['debug', 'info', 'info', 'warn'] as const;

export function scriptLogOf(log: Log): InterpreterOptions['log'] {
  const own = log.child('script');
  return (level, text) => {
    const levels = own.threshold?.isVerbose === true ? VERBOSE_LEVELS : LEVELS;
    own[levels[level] ?? 'info'](text);
  };
}
