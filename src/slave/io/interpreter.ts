/** Creates a slave's script interpreter, with the real clocks, and with the slave's log for `redis.log`. */
import { now, threadClock } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { Interpreter } from '../../redis/frontend/scripting/interpreter.ts';
import { scriptLogOf } from '../../redis/frontend/scripting/io/script-log.ts';

export function interpreterFor(log: Log, translates: boolean): Interpreter {
  return new Interpreter({
    clock: now,
    processorMs: threadClock(),
    steps: Infinity,
    translates,
    log: scriptLogOf(log),
  });
}
