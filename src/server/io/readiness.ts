/** The lines that programs wait for when they have started a Redis, where and as Redis logs them. */
import { isatty } from 'node:tty';

import { type Log, oneLine } from '../../common/io/log.ts';
import { say } from '../../common/io/process.ts';
import type { Setup } from '../config/setup.ts';
import { isDaemonWanted } from './service.ts';

/** To be called when commands are served. As in Redis, it is a notice, and comes once for each kind of listener. */
export function announceReadiness({ config, redis, isPlainOff }: Setup, log: Log): void {
  const kinds = [!isPlainOff && 'tcp', redis.unixsocket !== '' && 'unix', redis['tls-port'] !== '0' && 'tls'];
  const isPrinted = ['debug', 'info'].includes(config.logLevel) && !isDaemonWanted(redis);
  for (const kind of kinds.filter((one) => one !== false)) {
    const text = `Ready to accept connections ${kind}`;
    if (config.logFile !== undefined) log.info(text);
    else if (isPrinted) sayAsRedis(`* ${text}`);
  }
}

/**
 * Repeats a fatal error from the log on standard output. A program that reads only there would otherwise wait forever.
 */
export function announceFailure({ config, redis }: Setup, why: string): void {
  if (config.logFile === undefined && !isDaemonWanted(redis) && !isatty(1))
    sayAsRedis(`# ${oneLine(why)} (fatal error)`);
}

const sayAsRedis = (text: string): void => say(`${process.pid}:M ${timeOf(new Date())} ${text}`);

/** `27 Dec 2026 12:35:53.840`, in UTC like the rest of the log. */
const timeOf = (date: Date): string =>
  `${date.toUTCString().slice(5, 16)} ${date.toISOString().slice(11, 23)}`;
