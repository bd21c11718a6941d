/** export FILE: writes every key as a line of NDJSON. */
import { exportKeys } from '../../transfer/export.ts';
import { plainArg } from '../value-escaping.ts';
import { exit } from '../world.ts';
import { type Command, ofAllDatabases, printJson } from './command.ts';

export const exportFile: Command = (parser, run) =>
  parser.command(
    'export <file>',
    'Write every key as a line of NDJSON; - writes to standard output',
    (args) => args.positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' }),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const { world } = context;
        const path = plainArg(file);
        const keys = await exportKeys(context, path);
        // With `-`, standard output carries only the data.
        if (context.json && path !== '-') await printJson(context, { keys });
        else world.complain(`${keys} exported`);
        return exit.done;
      }),
  );
