/** Registers JSON documents, which Redis has in the module RedisJSON (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { jsonCommands } from './commands.ts';
import { jsonType } from './type.ts';

/**
 * Every JSON command requires read access to its keys, because a filter in its path can reveal a document's contents.
 */
const metadata = `
json.arrappend -4 json 1.0.0 write denyoom module @write @json 1=RW,access,update
json.arrindex -4 json 1.0.0 readonly module @read @json 1=RO,access
json.arrinsert -5 json 1.0.0 write denyoom module @write @json 1=RW,access,update
json.arrlen -2 json 1.0.0 readonly module @read @json 1=RO,access
json.arrpop -2 json 1.0.0 write module @write @json 1=RW,access,delete
json.arrtrim 5 json 1.0.0 write module @write @json 1=RW,access,delete
json.clear -2 json 2.0.0 write module @write @json 1=RW,access,delete
json.debug -2 json 1.0.0 module @json
json.debug|help 2 json 1.0.0 module @json
json.debug|memory -3 json 1.0.0 readonly module @read @json 2=RO,access
json.del -2 json 1.0.0 write module @write @json 1=RW,access,delete
json.forget -2 json 1.0.0 write module @write @json 1=RW,access,delete
json.get -2 json 1.0.0 readonly module @read @json 1=RO,access
json.merge -4 json 2.6.0 write denyoom module @write @json 1=RW,access,update
json.mget -3 json 1.0.0 readonly module @read @json 1:-2=RO,access
json.mset -4 json 2.6.0 write denyoom module @write @json 1:-1:3=RW,access,update
json.numincrby 4 json 1.0.0 write module @write @json 1=RW,access,update
json.nummultby 4 json 1.0.0 write module @write @json 1=RW,access,update
json.numpowby 4 json 1.0.0 write module @write @json 1=RW,access,update
json.objkeys -2 json 1.0.0 readonly module @read @json 1=RO,access
json.objlen -2 json 1.0.0 readonly module @read @json 1=RO,access
json.resp -2 json 1.0.0 readonly module @read @json 1=RO,access
json.set -4 json 1.0.0 write denyoom module @write @json 1=RW,access,update
json.strappend -3 json 1.0.0 write denyoom module @write @json 1=RW,access,update
json.strlen -2 json 1.0.0 readonly module @read @json 1=RO,access
json.toggle 3 json 2.0.0 write module @write @json 1=RW,access,update
json.type -2 json 1.0.0 readonly module @read @json 1=RO,access
`;

export const jsonDocuments: DataType<'ReJSON-RL'> = {
  descriptor: jsonType,
  commands: jsonCommands,
  metadata,
  events: { letter: 'd', names: /^json\./ },
  module: { name: 'ReJSON', version: 20_809, hasRedisVersion: true, group: 'json' },
};
