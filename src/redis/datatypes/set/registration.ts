/** Registers sets (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { setCommands } from './commands.ts';
import { setType } from './type.ts';

export const sets: DataType<'set'> = {
  descriptor: setType,
  commands: setCommands,
  events: { letter: 's', names: /^s[^.]*$/ },
};
