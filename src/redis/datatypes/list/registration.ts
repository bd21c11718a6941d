/** Registers lists (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { listCommands } from './commands.ts';
import { listType } from './type.ts';

export const lists: DataType<'list'> = {
  descriptor: listType,
  commands: listCommands,
  events: { letter: 'l', names: /^([lr](push|pop)|l(set|insert|rem|trim)|sortstore)$/ },
};
