/** Registers hashes (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { hashCommands } from './commands.ts';
import { hashType } from './type.ts';

export const hashes: DataType<'hash'> = {
  descriptor: hashType,
  commands: hashCommands,
  // Valkey 9.1.0 lacks `update` here, so that the right to read a key would let HGETEX delete its fields.
  metadata: 'hgetex -5 hash 9.0.0 write fast @write @hash @fast 1=RW,access,update',
  events: { letter: 'h', names: /^h[^.]*$/ },
};
