/** import FILE: stores every record of an NDJSON file or a JSON array. */
import { watchingEviction } from '../../transfer/cluster/eviction.ts';
import { importKeys } from '../../transfer/import.ts';
import { plainArg } from '../value-escaping.ts';
import { type Command, ofAllDatabases, reportOf } from './command.ts';
import { OTHER_VERSION_OPTION } from './moving/options.ts';

export const importFile: Command = (parser, run) =>
  parser.command(
    'import <file>',
    'Store every record of an NDJSON file or a JSON array: {"key","value","encoding"}; - reads standard input',
    (args) =>
      args
        .positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' })
        .options(OTHER_VERSION_OPTION)
        .option('skip-field', {
          type: 'string',
          array: true,
          nargs: 1,
          describe: 'leave out this unknown field, which would stop the import; repeat it for several',
        }),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const source = await context.world.openSource(plainArg(file));
        const skippedFields = global['skip-field']?.map(plainArg) ?? [];
        const mayChangeVersion = global['other-version'] === true;
        return watchingEviction(context, false, () =>
          importKeys(context, { source, skippedFields, mayChangeVersion }, reportOf(context)),
        );
      }),
  );
