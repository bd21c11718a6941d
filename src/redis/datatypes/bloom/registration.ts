/** Registers Bloom filters, which Redis has in the module RedisBloom (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { bloomCommands } from './commands.ts';
import { bloomType } from './type.ts';

const metadata = `
bf.add 3 bloom 1.0.0 write denyoom module @write @bloom 1=RW,insert
bf.card 2 bloom 2.4.4 readonly module fast @read @fast @bloom 1=RO,access
bf.debug 2 bloom 1.0.0 readonly module fast @read @bloom 1=RO,access
bf.exists 3 bloom 1.0.0 readonly module fast @read @bloom 1=RO,access
bf.info -2 bloom 1.0.0 readonly module fast @read @fast @bloom 1=RO,access
bf.insert -4 bloom 1.0.0 write denyoom module @write @bloom 1=RW,insert
bf.loadchunk 4 bloom 1.0.0 write denyoom module @write @bloom 1=RW,update
bf.madd -3 bloom 1.0.0 write denyoom module @write @bloom 1=RW,insert
bf.mexists -3 bloom 1.0.0 readonly module fast @read @bloom 1=RO,access
bf.reserve -4 bloom 1.0.0 write denyoom module @write @fast @bloom 1=RW,insert
bf.scandump 3 bloom 1.0.0 readonly module fast @read @bloom 1=RO,access
`;

export const bloomFilters: DataType<'MBbloom--'> = {
  descriptor: bloomType,
  commands: bloomCommands,
  metadata,
  events: { letter: 'd', names: /^bf\./ },
  module: { name: 'bf', version: 20_807, hasRedisVersion: true, group: 'bloom' },
};
