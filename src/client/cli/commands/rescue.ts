/** force-quorum --yes-the-others-are-gone: forms a new metadata quorum without the voters that are gone for good. */
import { exit } from '../world.ts';
import { type Command, printJson, unconfirmed } from './command.ts';

export const rescue: Command = (parser, run) =>
  parser.command(
    ['force-quorum', 'rescue'],
    'Force a new metadata quorum after the majority is lost (unsafe)',
    (args) =>
      args.option('yes-the-others-are-gone', {
        type: 'boolean',
        describe: 'confirm that none of the missing voters will ever come back with its directory',
      }),
    ({ 'yes-the-others-are-gone': areGone, ...global }) =>
      run(global, async (context) => {
        const why = 'if one of the missing voters comes back, there are two clusters (split brain)';
        if (areGone !== true) return unconfirmed(context, why, 'force-quorum --yes-the-others-are-gone');
        await context.cluster.rescue({ ...context.call, othersAreGone: true });
        if (context.json) await printJson(context, { rescued: true });
        else await context.world.out('rescued\n');
        return exit.done;
      }),
  );
