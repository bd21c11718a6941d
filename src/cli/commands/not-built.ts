/** `bench` was announced and never built. Help does not list it, but scripts that call it get the answer that they always got. */
import { exit } from '../world.ts';
import type { Command } from './command.ts';

export const notBuilt: Command = (parser, run) =>
  parser.command(
    'bench',
    false,
    // Accept any options: the answer is the same.
    (args) => args.strict(false),
    (global) =>
      run({ ...global, isOffline: true }, ({ world }) => {
        world.complain('not available yet');
        return Promise.resolve(exit.refused);
      }),
  );
