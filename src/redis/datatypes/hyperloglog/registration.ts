/** Registers HyperLogLogs, which are stored as strings (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { hyperLogLogCommands } from './commands.ts';

export const hyperLogLogs: DataType = {
  commands: hyperLogLogCommands,
  events: { letter: '$', names: /^pfadd$/ },
};
