/** How many clients there is room for: each needs an open file, and the system limits their number for each process. */
import { readFileSync } from 'node:fs';

import { CLIENTS_MAX } from '../../commands/limits.ts';

/**
 * Bounds on the files reserved for other uses than clients, which get a quarter of the limit. A server needs about
 * fifty for itself, six for each other server, some for the dashboard and HTTP, and some for clients that are being
 * turned away.
 */
const OWN_FILES_MIN = 96;
const OWN_FILES_MAX = 512;

/** The open-file limit that leaves room for the maximum number of clients. */
export const FILES_ENOUGH = CLIENTS_MAX + OWN_FILES_MAX;

/** The open-file limit of this process, which Node has already raised as far as it may. Infinity if unknown. */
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
