/** forget ID: removes a permanently dead slave from the cluster's member list. */
import { SLAVE_NAME, slaveNamed } from '../slave-names.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const forget: Command = (parser, run) =>
  parser.command(
    'forget <id>',
    'Remove a dead slave that will not return from the list',
    (args) => args.positional('id', SLAVE_NAME),
    ({ id, ...global }) =>
      run(global, async (context) => {
        const slave = await slaveNamed(id, context);
        await context.cluster.forget(slave, context.call);
        if (context.json) await printJson(context, { slave, forgotten: true });
        else await context.world.out('forgotten\n');
        return exit.done;
      }),
  );
