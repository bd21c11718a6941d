/**
 * What a server keeps for the slaves of `--with-slaves`, beside its own `--dir`:
 *
 *     s1/, s2/, …     the slaves' directories
 *     s1.id           the slave's id, if that is not `s1`; it survives a change of the machine's address
 *     s1.drained      marks a slave that has left the cluster, and is not started again
 *     with-slaves     the number of slaves at the last start
 *     local-secret    see `common/io/local-secret.ts`
 */
import { randomInt } from 'node:crypto';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { PORT_MAX } from '../../../common/address.ts';
import { childrenSettings } from '../../../common/config/children-settings.ts';
import { coordinationFindings, makesLocalSecret, slavePortsOf } from '../../../common/config/relations.ts';
import type { CoordinationConfig } from '../../../common/config/schema.ts';
import { listsOtherServers } from '../../../common/config/voter-settings.ts';
import { keep, kept } from '../../../common/io/kept-file.ts';
import { localSecretOf, makeSecret, withLocalSecret } from '../../../common/io/local-secret.ts';
import type { Log } from '../../../common/io/log.ts';
import { uniqueNameOf } from '../../../common/io/slave-names.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { makeDirectory } from '../../../storage/io/node-files.ts';
import { advertisedHostOf } from './arguments.ts';
import type { Child } from './supervisor.ts';

export const drainedFileOf = ({ dir }: Pick<Child, 'dir'>): string => `${dir}.drained`;

const folderOf = (index: number): string => `s${index + 1}`;

const parentOf = ({ dir }: CoordinationConfig): string => dirname(resolve(dir));

const countFileOf = (config: CoordinationConfig): string => join(parentOf(config), 'with-slaves');

function countBeside(config: CoordinationConfig): number {
  const file = countFileOf(config);
  if (!existsSync(file)) return 0;
  const count = Number(readFileSync(file, 'utf8'));
  if (Number.isInteger(count) && count > 0 && count <= childrenSettings.withSlaves.max) return count;
  throw new Error(`${file} does not hold a number of slaves: delete it, and give --with-slaves`);
}

/** Raises `--with-slaves` so that it covers the undrained slaves of the last start, whose keys would be missing. */
export function withEarlierSlaves(config: CoordinationConfig, log: Log): CoordinationConfig {
  if (config.withSlaves === 0) return config;
  let count = countBeside(config);
  while (count > 0 && existsSync(drainedFileOf({ dir: join(parentOf(config), folderOf(count - 1)) })))
    count -= 1;
  if (count <= config.withSlaves) return config;
  const raised = { ...config, withSlaves: count };
  const news = `--with-slaves is ${count}, as at the last start: to lower it, drain the last slaves, or delete ${countFileOf(config)} if they run by themselves`;
  const { complaints } = coordinationFindings(raised);
  if (complaints.length > 0) throw new Error([...complaints, news].join('. '));
  log.warn(news);
  return raised;
}

/** Notes the number of slaves for `withEarlierSlaves`. The slaves can start without that, as on a full disk. */
export function keepCount(config: CoordinationConfig, log: Log): void {
  if (config.withSlaves === 0) return;
  try {
    keep(countFileOf(config), `${config.withSlaves}`);
  } catch (error) {
    log.warn(
      `cannot write ${countFileOf(config)}, so give --with-slaves at every start: ${messageOf(error)}`,
    );
  }
}

/**
 * Starts a server with the local secret, which is made first if the server needs one. A failed start leaves no new
 * secret, since the servers that run without it could no longer be joined by one that restarts.
 */
export async function startWithSecret<Server>(
  config: CoordinationConfig,
  start: (config: CoordinationConfig) => Promise<Server>,
): Promise<Server> {
  const file = localSecretOf(config.dir);
  const isNew = config.secretFile === undefined && makesLocalSecret(config) && !existsSync(file);
  if (isNew) besideDir(config, () => makeSecret(file));
  try {
    return await start(withLocalSecret(config));
  } catch (error) {
    if (isNew) rmSync(file, { force: true });
    throw error;
  }
}

/** The slaves of these options, also the drained ones. Throws with a message for the user. */
export const childrenOf = (config: CoordinationConfig): readonly Child[] =>
  slavePortsOf(config).map((port, index) =>
    besideDir(config, (parent) => {
      const folder = folderOf(index);
      const dir = join(parent, folder);
      const idFile = `${dir}.id`;
      // Every machine runs the same command, so new slaves are named by their addresses. No slave is ever renamed.
      const isNamed = existsSync(idFile) || (listsOtherServers(config) && !existsSync(dir));
      return { id: isNamed ? kept(idFile, () => newIdOf(config, port)) : folder, port, dir };
    }),
  );

/** If the system chooses the port, a number that is no port takes its place. */
function newIdOf(config: CoordinationConfig, port: number): string {
  const own = { host: advertisedHostOf(config), port: port || randomInt(PORT_MAX + 1, 2 ** 32) };
  return uniqueNameOf(
    own,
    config.coordination.map(({ host }) => ({ host, port: own.port })),
  );
}

function besideDir<Result>(config: CoordinationConfig, use: (parent: string) => Result): Result {
  const parent = parentOf(config);
  try {
    makeDirectory(parent, 0o700);
    return use(parent);
  } catch (error) {
    throw new Error(`cannot use ${parent} (${messageOf(error)}): choose another directory with --dir`, {
      cause: error,
    });
  }
}
