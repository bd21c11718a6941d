/** veto ID on|off: makes a slave vote against all writes in two-phase commit, for instance during a backup. */
import { SLAVE_NAME, slaveNamed } from '../slave-names.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const veto: Command = (parser, run) =>
  parser.command(
    'veto <id> <state>',
    'Make a slave refuse writes to the keys that it holds, or allow them again (two-phase)',
    (args) =>
      args
        .positional('id', SLAVE_NAME)
        .positional('state', { choices: ['on', 'off'] as const, demandOption: true, describe: 'on or off' }),
    ({ id, state, ...global }) =>
      run(global, async (context) => {
        const slave = await slaveNamed(id, context);
        await context.cluster.veto(slave, state === 'on', context.call);
        if (context.json) await printJson(context, { slave, veto: state === 'on' });
        else
          await context.world.out(
            state === 'on' ? `${slave} vetoes all writes\n` : `${slave} allows writes\n`,
          );
        return exit.done;
      }),
  );
