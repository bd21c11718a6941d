/**
 * The logger of `piazza-server`, used by both of its threads. As in Redis, the `logfile` is reopened for each line. So
 * logrotate only needs to rename the file, and lines from the two threads are never interleaved.
 */
import { appendFileSync } from 'node:fs';
import { dirname } from 'node:path';

import { createLog, type Log, type LogLevel, writeToStandardError } from '../../common/io/log.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { makeDirectory } from '../../storage/io/node-files.ts';

export interface LogSettings {
  readonly logFormat: 'text' | 'json';
  readonly logLevel: LogLevel;
  /** The file to log to, or undefined for standard error. */
  readonly logFile: string | undefined;
}

/**
 * Appends to the log file. A new file is not world-readable, since it will contain user names, client names and script
 * output. An existing file keeps its mode.
 */
const append = (file: string, text: string): void => appendFileSync(file, text, { mode: 0o640 });

export function logOf({ logFormat: format, logLevel: level, logFile }: LogSettings): Log {
  if (logFile === undefined) return createLog({ format, level });
  const write = (line: string): void => {
    try {
      // Add the date, which systemd's journal would otherwise supply.
      append(logFile, format === 'text' ? `${new Date().toISOString().slice(0, 10)} ${line}` : line);
    } catch {
      writeToStandardError(line);
    }
  };
  const log = createLog({ format, level, write });
  const terminal = createLog({ format, level });
  return {
    ...log,
    // Errors also go to the terminal, so that whoever started the server sees why it exits.
    error: (text, fields) => {
      log.error(text, fields);
      terminal.error(text, fields);
    },
  };
}

/**
 * An error message if the log file is not writable. Creates its directory, which is often `dir` and may not exist yet.
 */
export function logFileComplaint({ logFile }: LogSettings): string | undefined {
  if (logFile === undefined) return undefined;
  try {
    makeDirectory(dirname(logFile));
    append(logFile, '');
    return undefined;
  } catch (error) {
    return `cannot open the logfile (${messageOf(error)}): name another, or log to standard error with --logfile ""`;
  }
}
