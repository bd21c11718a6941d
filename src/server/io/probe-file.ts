/**
 * Writes the HTTP address to a file for the container's health check (`deploy/probe.js`), which does not parse the
 * server's config.
 */
import { writeFileSync } from 'node:fs';

import { dialHost } from '../../common/address.ts';
import type { Log } from '../../common/io/log.ts';
import { messageOf } from '../../common/util/thrown.ts';

/** Port 0 means that there is no HTTP port. */
export function writeProbeFile(host: string, port: number, isTls: boolean, log: Log): void {
  const file = process.env['PIAZZA_PROBE_FILE'];
  if (!file) return;
  try {
    writeFileSync(file, JSON.stringify({ host: dialHost(host), port, isTls }));
  } catch (error) {
    log.warn(`cannot write ${file} for the health check: ${messageOf(error)}`);
  }
}
