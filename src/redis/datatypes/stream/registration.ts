/** Registers streams (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { streamCommands } from './commands.ts';
import { streamType } from './type.ts';

export const streams: DataType<'stream'> = {
  descriptor: streamType,
  commands: streamCommands,
  metadata: 'xrestore -4 stream 0.1.0 write denyoom @write @stream @slow @dangerous 1=RW,update',
  events: { letter: 't', names: /^x[^.]*$/ },
};
