/** Registers strings and bitmaps (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { stringCommands } from './commands.ts';

export const strings: DataType = {
  commands: stringCommands,
  events: { letter: '$', names: /^(set|setrange|setbit|incrby|incrbyfloat|append)$/ },
};
