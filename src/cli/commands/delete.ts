/** delete KEY: deletes a key. The status is 1 if it did not exist. */
import { plainArg } from '../value-escaping.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const remove: Command = (parser, run) =>
  parser.command(
    'delete <key>',
    'Delete a key',
    (args) => args.positional('key', { type: 'string', demandOption: true, describe: 'the key' }),
    ({ key, ...global }) =>
      run(global, async (context) => {
        const name = plainArg(key);
        const deleted = await context.cluster.delete(name, { ...context.call, database: context.database });
        if (context.json) await printJson(context, { key: name, deleted });
        else if (deleted) await context.world.out('deleted\n');
        if (!deleted) context.world.complain(`"${name}" does not exist`);
        return deleted ? exit.done : exit.refused;
      }),
  );
