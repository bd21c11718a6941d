/** Registers time series, which Redis has in the module RedisTimeSeries (`../data-type.ts`). */
import type { DataType } from '../data-type.ts';
import { seriesCommands } from './commands.ts';
import { relink, unlink } from './rules/links.ts';
import { seriesType } from './type.ts';

/**
 * A rule needs the rights to read and write both its keys when it is created. It then applies to every user's samples.
 */
const metadata = `
ts._restore -4 timeseries 0.5.0 write denyoom module @write @timeseries @dangerous 1=RW,update
ts.add -4 timeseries 1.0.0 write denyoom module @write @timeseries 1=RW,insert
ts.alter -2 timeseries 1.0.0 write denyoom module @write @timeseries 1=RW,update
ts.create -2 timeseries 1.0.0 write denyoom module @write @fast @timeseries 1=RW,insert
ts.createrule -5 timeseries 1.0.0 write module fast @write @timeseries 1:1=RW,access,update
ts.decrby -3 timeseries 1.0.0 write denyoom module @write @timeseries 1=RW,update
ts.del 4 timeseries 1.6.0 write module @write @timeseries 1=RW,delete
ts.deleterule 3 timeseries 1.0.0 write module @write @fast @timeseries 1:1=RW,update
ts.get -2 timeseries 1.0.0 readonly module @read @fast @timeseries 1=RO,access
ts.incrby -3 timeseries 1.0.0 write denyoom module @write @timeseries 1=RW,update
ts.info -2 timeseries 1.0.0 readonly module @read @fast @timeseries 1=RO,access
ts.madd -4 timeseries 1.0.0 write denyoom module @write @timeseries 1:-1:3=RW,insert
ts.mget -3 timeseries 1.0.0 readonly module @read @timeseries
ts.mrange -4 timeseries 1.0.0 readonly module @read @timeseries
ts.mrevrange -4 timeseries 1.4.0 readonly module @read @timeseries
ts.queryindex -2 timeseries 1.0.0 readonly module @read @timeseries
ts.range -4 timeseries 1.0.0 readonly module @read @timeseries 1=RO,access
ts.revrange -4 timeseries 1.4.0 readonly module @read @timeseries 1=RO,access
`;

export const timeSeries: DataType<'TSDB-TYPE'> = {
  descriptor: seriesType,
  commands: seriesCommands,
  metadata,
  // As in Redis, the events of TS.INCRBY and TS.DECRBY are generic ones.
  events: { letter: 'd', names: /^ts\.(?!incrby|decrby)/ },
  module: { name: 'timeseries', version: 11_206, hasRedisVersion: true, group: 'timeseries' },
  beforeRename: relink,
  afterCopy: unlink,
};
