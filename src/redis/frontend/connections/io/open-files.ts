/** Derives the maximum number of clients from the process' limit on open files. */
import { readFileSync } from 'node:fs';

import { CLIENTS_MAX } from '../../../../common/limits.ts';

/**
 * A quarter of the open-file limit, within these bounds, is reserved for uses other than clients. A server needs about
 * 50 files for itself, 6 per other server, and some for the dashboard, HTTP, and clients being rejected.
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
