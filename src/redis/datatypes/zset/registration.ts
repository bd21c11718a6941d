/** Registers sorted sets (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { sortedSetCommands } from './commands.ts';
import { sortedSetType } from './type.ts';

export const sortedSets: DataType<'zset'> = {
  descriptor: sortedSetType,
  commands: sortedSetCommands,
  events: { letter: 'z', names: /^z[^.]*$/ },
};
