/** bench: a hidden placeholder, which tells scripts that call it that the command is not available. */
import { exit } from '../world.ts';
import type { Command } from './command.ts';

export const notBuilt: Command = (parser, run) =>
  parser.command(
    'bench',
    false,
    // Accept any options: the reply is the same.
    (args) => args.strict(false),
    (global) =>
      run({ ...global, isOffline: true }, ({ world }) => {
        world.complain('not available yet');
        return Promise.resolve(exit.refused);
      }),
  );
