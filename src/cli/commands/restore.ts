/** restore FILE: stores every key of a Redis dump, or with --check only checks the dump. */
import { watchingEviction } from '../../transfer/cluster/eviction.ts';
import { Restore } from '../../transfer/restore.ts';
import { UsageError } from '../../client/errors.ts';
import { plainArg } from '../value-escaping.ts';
import { type Command, ofAllDatabases, reportOf } from './command.ts';
import { OTHER_VERSION_OPTION, SKIP_INDEX_OPTION } from './moving/options.ts';

export const restore: Command = (parser, run) =>
  parser.command(
    'restore <file>',
    'Store every key of a Redis dump (RDB) in an empty cluster; - reads standard input',
    (args) =>
      args
        .positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' })
        .option('merge', {
          choices: ['keep', 'replace'] as const,
          requiresArg: true,
          describe: 'allow a non-empty cluster: keep or replace existing keys that are also in the dump',
        })
        .option('strings-only', {
          type: 'boolean',
          describe: 'leave out everything but the strings',
        })
        .option('partly', {
          type: 'boolean',
          describe: 'leave out what cannot be stored, such as values of modules, and name it',
        })
        .option('match', {
          type: 'string',
          requiresArg: true,
          describe: 'take only the keys that match this pattern, as in KEYS',
        })
        .options(SKIP_INDEX_OPTION)
        .options(OTHER_VERSION_OPTION)
        .option('users', {
          type: 'boolean',
          describe:
            'also add the users of the backup, and give its rules to a user default that is open to everybody',
        })
        .option('check', {
          type: 'boolean',
          describe: 'only say whether the dump is whole and can be restored; needs no cluster',
        }),
    ({ file, merge, match, users = false, check = false, partly, 'strings-only': stringsOnly, ...global }) =>
      run({ ...ofAllDatabases(global), isOffline: check }, async (context) => {
        // The parser makes a list of an option that is given twice.
        if (Array.isArray(merge)) throw new UsageError('--merge can be given only once');
        if (Array.isArray(match)) throw new UsageError('--match can be given only once');
        const path = plainArg(file);
        const source = await context.world.keepSource(path);
        try {
          const work = new Restore(context, path === '-' ? 'standard input' : path, source);
          const pattern = match === undefined ? undefined : plainArg(match);
          const options = {
            merge,
            isPartly: partly === true,
            isStringsOnly: stringsOnly === true,
            match: pattern,
            skippedIndexes: global['skip-index']?.map(plainArg) ?? [],
            mayChangeVersion: global['other-version'] === true,
            users,
          };
          if (check) return await work.check(options, reportOf(context));
          const omissions = await watchingEviction(context, merge === undefined, () =>
            work.run(options, reportOf(context)),
          );
          return [...omissions, ...(await work.finishUsers(options))];
        } finally {
          await source.close();
        }
      }),
  );
