/** upgrade: confirms that the cluster speaks this program's protocol. An upgrade has no step after the restarts. */
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const upgrade: Command = (parser, run) =>
  parser.command(
    'upgrade',
    'Confirm that an upgrade needs no step after the restarts',
    (args) => args.option('finish', { type: 'boolean', describe: 'has no effect' }),
    (global) =>
      run(global, async (context) => {
        await context.cluster.finishUpgrade(context.call);
        if (context.json) await printJson(context, { upgraded: true });
        else await context.world.out('nothing is left to do: an upgrade ends with the last restart\n');
        return exit.done;
      }),
  );
