/** where KEY: its slot, its partition, its owner and its copies. */
import { plainArg } from '../value-escaping.ts';
import { columns } from '../../status/text/table.ts';
import { exit } from '../world.ts';
import { type Command, printJson } from './command.ts';

export const where: Command = (parser, run) =>
  parser.command(
    'where <key>',
    'Show where a key is stored: slot, partition, owner, replicas',
    (args) => args.positional('key', { type: 'string', demandOption: true, describe: 'the key' }),
    ({ key, ...global }) =>
      run(global, async (context) => {
        const place = await context.cluster.where(plainArg(key), context.call);
        if (context.json) {
          await printJson(context, place);
          return exit.done;
        }
        const rows = [
          ['key', place.key],
          ['slot', String(place.slot)],
          ['partition', String(place.partition)],
          ['epoch', String(place.epoch)],
          ['owner', place.owner ?? 'no slave can answer for it right now'],
          ['followers', place.copies.join(', ') || 'none'],
        ];
        await context.world.out(columns(rows));
        return exit.done;
      }),
  );
