/** Registers vector sets, which Redis 8 has in a built-in module (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { vectorSetCommands } from './commands.ts';
import { vectorSetType } from './type.ts';

/**
 * Redis puts these commands into no ACL category, and asks for the right to write the key even for a read. Here they
 * are reads and writes like any others, so that `-@write` and `%R~` mean what they say.
 */
const metadata = `
v._restore -4 vectorset 0.5.0 write denyoom module @write @dangerous 1=RW,update
vadd -5 vectorset 8.0.0 write denyoom module @write 1=RW,update
vcard 2 vectorset 8.0.0 readonly module fast @read @fast 1=RO,access
vdim 2 vectorset 8.0.0 readonly module fast @read @fast 1=RO,access
vemb -3 vectorset 8.0.0 readonly module fast @read @fast 1=RO,access
vgetattr 3 vectorset 8.0.0 readonly module fast @read @fast 1=RO,access
vinfo 2 vectorset 8.0.0 readonly module fast @read @fast 1=RO,access
vismember 3 vectorset 8.2.0 readonly module @read 1=RO,access
vlinks -3 vectorset 8.0.0 readonly module @read 1=RO,access
vrandmember -2 vectorset 8.0.0 readonly module @read 1=RO,access
vrange -4 vectorset 8.4.0 readonly module @read 1=RO,access
vrem 3 vectorset 8.0.0 write module @write 1=RW,delete
vsetattr 4 vectorset 8.0.0 write denyoom module fast @write @fast 1=RW,update
vsim -4 vectorset 8.0.0 readonly module @read 1=RO,access
`;

export const vectorSets: DataType<'vectorset'> = {
  descriptor: vectorSetType,
  commands: vectorSetCommands,
  metadata,
  events: { letter: 'd', names: /^v(add|rem|setattr)$/ },
  module: { name: 'vectorset', version: 1, group: 'vectorset' },
};
