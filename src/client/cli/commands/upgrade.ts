/** upgrade --finish: what is new can be used from now on, and nobody can go back. */
import { exit } from '../world.ts';
import { type Command, printJson, unconfirmed } from './command.ts';

export const upgrade: Command = (parser, run) =>
  parser.command(
    'upgrade',
    'Finish a rolling upgrade: raise the feature version once all servers run the new release',
    (args) =>
      args.option('finish', {
        type: 'boolean',
        describe: 'do not wait for ten minutes: from now on earlier versions are refused',
      }),
    ({ finish, ...global }) =>
      run(global, async (context) => {
        const why = 'afterwards you cannot go back to the earlier version';
        if (finish !== true) return unconfirmed(context, why, 'upgrade --finish');
        await context.cluster.finishUpgrade(context.call);
        if (context.json) await printJson(context, { upgraded: true });
        else await context.world.out('upgraded\n');
        return exit.done;
      }),
  );
