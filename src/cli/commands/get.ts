/** get KEY: prints the value's bytes as they are. A newline is added only on a terminal. */
import { isUtf8 } from '../../common/io/plain-text.ts';
import { plainArg } from '../value-escaping.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const get: Command = (parser, run) =>
  parser.command(
    'get <key>',
    'Print the value of a key',
    (args) => args.positional('key', { type: 'string', demandOption: true, describe: 'the key' }),
    ({ key, ...global }) =>
      run(global, async (context) => {
        const { world, cluster, call, database } = context;
        const name = plainArg(key);
        const value = await cluster.get(name, { ...call, database });
        if (value === undefined) {
          world.complain(`"${name}" does not exist`);
          return exit.refused;
        }
        if (context.json) {
          const encoding = isUtf8(value) ? 'utf8' : 'base64';
          await printJson(context, { key: name, value: value.toString(encoding), encoding });
          return exit.done;
        }
        await world.out(value);
        if (world.terminal.newline) await world.out('\n');
        return exit.done;
      }),
  );
