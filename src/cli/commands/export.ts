/** export FILE: writes every key as a line of NDJSON. */
import { exportKeys } from '../../transfer/export.ts';
import { plainArg } from '../value-escaping.ts';
import { type Command, ofAllDatabases, printJson, WITHOUT_FUNCTIONS_OPTION } from './command.ts';

const OPTIONS = {
  ...WITHOUT_FUNCTIONS_OPTION,
  'without-indexes': { type: 'boolean', describe: 'leave out the search indexes' },
  'without-snapshots': {
    type: 'boolean',
    describe: 'if snapshots are refused, accept a scan, which may have only a part of a transaction',
  },
} as const;

export const exportFile: Command = (parser, run) =>
  parser.command(
    'export <file>',
    'Write every key as a line of NDJSON; - writes to standard output',
    (args) =>
      args
        .positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' })
        .options(OPTIONS),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const { world } = context;
        const path = plainArg(file);
        const { keys, omissions } = await exportKeys(context, path, {
          hasFunctions: global['without-functions'] !== true,
          hasIndexes: global['without-indexes'] !== true,
          mayScan: global['without-snapshots'] === true,
        });
        // With `-`, standard output carries only the data.
        if (context.json && path !== '-') await printJson(context, { keys });
        else world.complain(`${keys} exported`);
        return omissions;
      }),
  );
