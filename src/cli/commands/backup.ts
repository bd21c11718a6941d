/** backup FILE: writes every key to a Redis dump. */
import type { Family } from '../../redis/rdb/header.ts';
import { backUp, type BackupOptions } from '../../transfer/backup.ts';
import type { Omission } from '../../transfer/omission.ts';
import { UsageError } from '../../client/errors.ts';
import { plainArg } from '../value-escaping.ts';
import {
  type Command,
  type Context,
  ofAllDatabases,
  printJson,
  WITHOUT_FUNCTIONS_OPTION,
  WITHOUT_USERS_OPTION,
} from './command.ts';

const STDOUT = '-';

/**
 * The lowest `--rate`, in bytes per second. A snapshot expires after a minute without reads, so the pause after even
 * the largest read must be shorter than that.
 */
const RATE_MIN = 1 << 20;

export const backup: Command = (parser, run) =>
  parser.command(
    'backup <file>',
    'Write every key to a Redis dump, as of one instant; - writes to standard output',
    (args) =>
      args
        .positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' })
        .option('exact', {
          type: 'boolean',
          describe: 'everything as of one instant, which is the default',
        })
        .option('without-lost', {
          type: 'boolean',
          describe: 'write the rest if partitions are lost, and end with status 1',
        })
        .option('salvage', {
          type: 'boolean',
          describe: 'write what is intact if the last replica is damaged, and end with status 1',
        })
        .options({ ...WITHOUT_USERS_OPTION, ...WITHOUT_FUNCTIONS_OPTION })
        .option('for', {
          type: 'string',
          requiresArg: true,
          describe:
            'redis or valkey: the server that will load the dump; matters only if hash fields expire, and Piazza loads both',
        })
        .option('rate', {
          type: 'string',
          requiresArg: true,
          describe: 'read at most this many bytes per second',
        }),
    ({
      file,
      exact: isExact = false,
      'without-lost': mayMiss = false,
      salvage = false,
      'without-users': noUsers,
      'without-functions': noFunctions,
      for: family,
      rate,
      ...global
    }) =>
      run(ofAllDatabases(global), (context) => {
        if (salvage && isExact) throw new UsageError('--salvage cannot be combined with --exact');
        return backUpAndReport(context, plainArg(file), {
          hasUsers: noUsers !== true,
          hasFunctions: noFunctions !== true,
          family: familyOf(family),
          rate: rateOf(rate),
          mayMiss,
          maySalvage: salvage,
        });
      }),
  );

async function backUpAndReport(
  context: Context,
  path: string,
  options: BackupOptions,
): Promise<readonly Omission[]> {
  const { world, json } = context;
  const begunMs = world.monotonicMs();
  const { keys, bytes, lost, salvaged, omissions } = await backUp(context, path, options);
  const figures = {
    keys,
    bytes,
    tookMs: Math.round(world.monotonicMs() - begunMs),
    ...(lost.count > 0 && { missing: { partitions: lost.count, slaves: lost.slaves } }),
    ...(salvaged > 0 && { salvaged: { partitions: salvaged } }),
  };
  // With `-`, standard output carries only the data.
  if (json && path !== STDOUT) await printJson(context, figures);
  else world.complain(`${keys} keys in ${bytes} bytes`);
  return omissions;
}

function familyOf(arg: string | readonly string[] | undefined): Family | undefined {
  const text = arg === undefined ? undefined : plainArg(String(arg));
  if (text === undefined || text === 'redis' || text === 'valkey') return text;
  throw new UsageError('--for must be redis or valkey');
}

function rateOf(arg: string | readonly string[] | undefined): number {
  if (arg === undefined) return 0;
  const text = plainArg(String(arg));
  const rate = /^\d{1,12}$/.test(text) ? Number(text) : 0;
  if (rate < RATE_MIN)
    throw new UsageError(`--rate must be a whole number from ${RATE_MIN} (bytes per second)`);
  return rate;
}
