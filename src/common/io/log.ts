/**
 * Writes log lines to standard error: text for people, JSON for log collectors.
 *
 *    2026-03-01T12:04:05.123Z info  gateway: connected to s2
 *    {"level":"info","time":"2026-03-01T12:04:05.123Z","name":"gateway","msg":"connected to s2"}
 *
 * Lines are written synchronously, because the last lines of a process that dies matter most. This is slow, so single
 * commands are not logged. If the reader has gone away (a closed pipe), lines are lost, but the program goes on.
 */
import { writeSync } from 'node:fs';

import type { LogLevel, Threshold } from '../log-threshold.ts';
import type { EventKind } from '../message/admin.ts';
import { codeOf } from '../util/thrown.ts';

/** In order of severity. */
const LEVELS: readonly LogLevel[] = ['debug', 'info', 'warn', 'error'];

export type { LogLevel };

/** Values that a collector can search by name. In the text format they follow the message. */
type Fields = Readonly<Record<string, string>>;

/** `topic` says what a line is about, for a log that filters lines. It is not written. */
type Line = (text: string, fields?: Fields, topic?: Topic) => void;

/** The kind of an event of the cluster, or `connecting` for the steps by which its servers find each other. */
export type Topic = EventKind | 'connecting';

export interface Log extends Readonly<Record<LogLevel, Line>> {
  /** A log that puts a name in front of each line. Names of nested logs are joined by dots. */
  child(name: string): Log;
  /** The adjustable log level. Omitted if this log's level cannot be changed. */
  readonly threshold?: Threshold;
}

export interface LogOptions {
  readonly format: 'text' | 'json';
  readonly level: LogLevel;
  readonly name?: string;
  /** Receives whole lines; standard error by default. */
  readonly write?: (line: string) => void;
}

export const createLog = (options: LogOptions): Log =>
  logWith(options, { level: options.level, isVerbose: false });

function logWith(options: LogOptions, threshold: Threshold): Log {
  const { format, name, write = writeToStandardError } = options;
  const line =
    (level: LogLevel) =>
    (text: string, fields: Fields = {}): void => {
      if (LEVELS.indexOf(level) < LEVELS.indexOf(threshold.level)) return;
      const time = new Date().toISOString();
      const msg = oneLine(text);
      const who = name === undefined ? '' : `${name}: `;
      const rest = Object.entries(fields).map(([field, value]) => ` ${field}=${JSON.stringify(value)}`);
      if (format === 'json') write(`${JSON.stringify({ level, time, name, ...fields, msg })}\n`);
      else write(`${time} ${level.padEnd(5)} ${who}${msg}${rest.join('')}\n`);
    };
  return {
    debug: line('debug'),
    info: line('info'),
    warn: line('warn'),
    error: line('error'),
    child: (own) => logWith({ ...options, name: name === undefined ? own : `${name}.${own}` }, threshold),
    threshold,
  };
}

/** Replaces line breaks and other control characters, so that text from others cannot forge a line of the log. */
export const oneLine = (text: string): string => text.replaceAll(/[\u0000-\u001f\u007f]+/g, ' ');

/**
 * The number of attempts to write to a full pipe before the line is dropped. A stalled log reader must not block the
 * server.
 */
const WRITE_TRIES = 100;

/** Writes as much of the line as possible, at once. */
export function writeToStandardError(line: string): void {
  writeAll(2, line);
}

/**
 * Writes synchronously, so that nothing is lost if the process exits right afterwards. Never throws, since the error
 * could not be reported anywhere.
 */
export function writeAll(fd: 1 | 2, text: string): void {
  const bytes = Buffer.from(text);
  let written = 0;
  for (let tries = 0; written < bytes.length && tries < WRITE_TRIES; tries += 1) {
    try {
      written += writeSync(fd, bytes, written);
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN') return;
    }
  }
}
