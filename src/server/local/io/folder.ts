/**
 * The data folder for `--local`, which runs a cluster of three server processes ("machines") on this host. The folder
 * is named `local`, and lies in `--dir`:
 *
 *     port          the `--port` of the first start, since the machines know each other by their ports
 *     secret        the secret of the machines, unless `--secret-file` names another
 *     master.pid    the process id of the master, while there is one
 *     machine-1/    a machine's `--dir`, with its log in server.log
 */
import { rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import type { ServerConfig } from '../../../common/config/schema.ts';
import { kept } from '../../../common/io/kept-file.ts';
import { makeSecret } from '../../../common/io/local-secret.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { makeDirectory } from '../../../storage/io/node-files.ts';
import { placesAbove, type ServerLocation } from '../../../testing/io/servers.ts';
import { HOST } from '../../../testing/plan.ts';

export const folderOf = ({ dir }: ServerConfig): string => resolve(dir, 'local');

/** Throws with a message for the user if the folder cannot be used. */
export function prepareFolder(config: ServerConfig): void {
  const folder = folderOf(config);
  try {
    makeDirectory(folder, 0o700);
    makeSecret(join(folder, 'secret'));
    const port = kept(join(folder, 'port'), () => `${config.port}`);
    if (port !== `${config.port}`) throw new Error(`its cluster needs --port ${port}`);
  } catch (error) {
    throw new Error(`cannot use ${folder} (${messageOf(error)}): choose another directory with --dir`, {
      cause: error,
    });
  }
}

export function noteMasterPid(config: ServerConfig, pid: number | undefined): void {
  const file = join(folderOf(config), 'master.pid');
  if (pid === undefined) rmSync(file, { force: true });
  else writeFileSync(file, `${pid}\n`);
}

/** The options that follow the user's own on a machine's command line, and so override them. */
export function optionsOf(config: ServerConfig, place: ServerLocation): readonly string[] {
  const folder = folderOf(config);
  return Object.entries({
    local: 'no',
    bind: HOST,
    port: place.port,
    'sentinel-port': place.sentinelPort,
    'http-port': place.httpPort,
    servers: placesAbove(config.port)
      .map(({ port }) => `${HOST}:${port}`)
      .join(','),
    dir: join(folder, place.name),
    logfile: 'server.log',
    'secret-file': config.secretFile ?? join(folder, 'secret'),
  }).flatMap(([option, value]) => [`--${option}`, `${value}`]);
}
