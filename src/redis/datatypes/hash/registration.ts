/** Registers hashes (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { hashCommands } from './commands.ts';
import { hashType } from './type.ts';

export const hashes: DataType<'hash'> = {
  descriptor: hashType,
  commands: hashCommands,
  events: { letter: 'h', names: /^h[^.]*$/ },
};
