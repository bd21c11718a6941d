/** import FILE: stores every line of an NDJSON file. */
import { watchingEviction } from '../../transfer/cluster/eviction.ts';
import { importKeys } from '../../transfer/import.ts';
import { plainArg } from '../value-escaping.ts';
import { type Command, ofAllDatabases, reportOf } from './command.ts';

export const importFile: Command = (parser, run) =>
  parser.command(
    'import <file>',
    'Store every line of an NDJSON file: {"key","value","encoding"}; - reads standard input',
    (args) => args.positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' }),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const source = await context.world.openSource(plainArg(file));
        return watchingEviction(context, false, () => importKeys(context, source, reportOf(context)));
      }),
  );
