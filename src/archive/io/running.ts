/** `piazza-archive run` and `forget`: the commands that talk to a cluster. */
import { setMaxListeners } from 'node:events';

import { clusterOf } from '../../cli/log-in.ts';
import type { Global } from '../../cli/settings.ts';
import type { World } from '../../cli/world.ts';
import { createLog } from '../../common/io/log.ts';
import type { Omission } from '../../transfer/omission.ts';
import { Archiver } from './archiver.ts';
import { Gateways } from './gateways.ts';
import { Login } from './login.ts';
import { isPassing, RetryLoops } from './loops.ts';
import { archiveAt, type BucketArgs, spoolBytesIn } from './options.ts';
import { UploadSpool } from './spool.ts';
import { durationIn } from './times.ts';

export interface RunArgs extends Global, BucketArgs {
  readonly to: string;
  readonly dir: string;
  readonly keep: string;
  readonly 'base-every': string;
  readonly 'spool-max': string;
  readonly 'log-format': 'text' | 'json';
  readonly 'without-users'?: boolean | undefined;
  readonly 'without-functions'?: boolean | undefined;
}

async function gatewaysOf(args: Global, world: World, signal: AbortSignal): Promise<Gateways> {
  const login = await Login.read(args, world);
  const { settings } = login;
  return new Gateways({
    world,
    target: settings,
    addresses: settings.addresses,
    call: { signal, timeoutMs: settings.timeoutMs },
    connect: async (address, hasFailed) => {
      if (hasFailed) await login.renew();
      return clusterOf({ ...login.settings, addresses: [address] }, world);
    },
  });
}

/** Runs the archiver until the process is told to stop. Resolves with what the archive then lacks. */
export async function run(args: RunArgs, world: World): Promise<readonly Omission[]> {
  const log = createLog({ format: args['log-format'], level: 'info' });
  const loops = new RetryLoops(world, log);
  const { signal } = loops;
  // Each slave has a task that listens to this signal.
  setMaxListeners(0, signal);
  const spool = new UploadSpool(args.dir);
  const schedule = {
    keepMs: durationIn('keep', args.keep),
    baseEveryMs: durationIn('base-every', args['base-every']),
  };
  const spoolBytesMax = spoolBytesIn(args['spool-max']);
  const logging = { ...world, complain: (line: string) => log.warn(line) };
  const archive = archiveAt(args.to, args, { ...logging, signal });
  const gateways = await gatewaysOf(args, logging, signal);
  const contents = {
    hasUsers: args['without-users'] !== true,
    hasFunctions: args['without-functions'] !== true,
  };
  const archiver = new Archiver({
    gateways,
    archive,
    spool,
    spoolBytesMax,
    loops,
    log,
    ...schedule,
    ...contents,
  });
  const stop = (): void => void archiver.stop();
  const isAborted = (): boolean => world.signal.aborted;
  if (isAborted()) return archiver.omissions;
  world.signal.addEventListener('abort', stop);
  try {
    await archiver.start();
    await loops.ended();
    return archiver.omissions;
  } catch (error) {
    if (isAborted() && isPassing(error)) return archiver.omissions;
    if (spool.waiting.length > 1)
      log.warn(`${spool.dir} may have the only copy of the last writes: keep it, and run again to upload it`);
    throw error;
  } finally {
    loops.stop();
    await gateways.close();
    await spool.close();
  }
}

export async function forget(args: Global, world: World): Promise<void> {
  const gateways = await gatewaysOf(args, world, world.signal);
  try {
    await gateways.atAny((task) => gateways.say(task, 'FORGET'));
    world.complain('the cluster expects no archiver any more; the archive itself stays');
  } finally {
    await gateways.close();
  }
}
