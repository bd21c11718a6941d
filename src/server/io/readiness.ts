/** Prints Redis' "Ready to accept connections" line, in Redis' format, because tools that launch Redis wait for it. */
import { isatty } from 'node:tty';

import { type Log, oneLine } from '../../common/io/log.ts';
import { say } from '../../common/io/process.ts';
import type { Setup } from '../config/setup.ts';
import { isDaemonWanted } from './service.ts';

/** Call this once commands are served. As in Redis, one line is logged per kind of listener, at the level `notice`. */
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
