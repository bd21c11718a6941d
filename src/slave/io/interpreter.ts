/** Creates a slave's script interpreter, with the real clocks, and with the slave's log for `redis.log`. */
import { now, threadClock } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { Interpreter } from '../../redis/frontend/scripting/interpreter.ts';

/** The log levels that correspond to Redis' debug, verbose, notice and warning. */
const LEVELS = ['debug', 'debug', 'info', 'warn'] as const;
const VERBOSE_LEVELS = ['debug', 'info', 'info', 'warn'] as const;

export function interpreterFor(log: Log, translates: boolean): Interpreter {
  const own = log.child('script');
  return new Interpreter({
    clock: now,
    processorMs: threadClock(),
    steps: Infinity,
    translates,
    log: (level, text) => {
      const levels = own.threshold?.isVerbose === true ? VERBOSE_LEVELS : LEVELS;
      own[levels[level] ?? 'info'](text);
    },
  });
}
