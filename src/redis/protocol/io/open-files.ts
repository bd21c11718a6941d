/** How many clients there is room for: each needs an open file, and the system limits their number for each process. */
import { readFileSync } from 'node:fs';

import { CLIENTS_MAX } from '../../commands/limits.ts';

/**
 * Files that are not for clients: a quarter, within these bounds. A server needs about fifty for itself, six for each
 * other server, some for the dashboard and for HTTP, and some for clients that are being turned away.
 */
const OWN_FILES_MIN = 96;
const OWN_FILES_MAX = 512;

/** With a limit of so many files, there is room for all clients that a server may have. */
export const FILES_ENOUGH = CLIENTS_MAX + OWN_FILES_MAX;

/** The limit of this process. Node has raised it as far as it may. Infinity: it is not known here. */
export function filesMax(): number {
  if (process.platform !== 'linux') return Infinity;
  const [, soft] = /^Max open files\s+(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1')) ?? [];
  return soft === undefined ? Infinity : Number(soft);
}

export const clientsMaxOf = (files: number, wanted = CLIENTS_MAX): number =>
  Math.max(
    1,
    Math.min(wanted, files - Math.min(OWN_FILES_MAX, Math.max(OWN_FILES_MIN, Math.floor(files / 4)))),
  );

/** The largest number of connections of a server in this process. */
export const clientsMax = (): number => clientsMaxOf(filesMax());
