/** The command table rows for time series, which follow RedisTimeSeries 8.8. */
import { read, type Row, write } from '../row.ts';
import { queryByLabels } from './labels/replies.ts';
import { get, info, range, revRange } from './reading.ts';
import { restore } from './restoring.ts';
import { createRule, deleteRule } from './rules/commands.ts';
import { add, alter, create, decrBy, del, incrBy, madd } from './writing.ts';

const SHAPED = { shaped: true };

/** Declares a label query, which covers all partitions. */
const byLabels = (name: string, summary: string): Row => ({
  ...read(name, queryByLabels, summary, { shaped: true, remark: 'in a ring, only at the gateway' }),
  kind: 'ring',
});

export const seriesCommands: readonly Row[] = [
  write('ts.create', create, 'Create a time series', { event: 'ts.create' }),
  write('ts.alter', alter, 'Change the settings or the labels of a time series', { event: 'ts.alter' }),
  write('ts.add', add, 'Add a sample to a time series'),
  write('ts.madd', madd, 'Add samples to several time series'),
  write('ts.incrby', incrBy, 'Add a sample that is the last value plus a number'),
  write('ts.decrby', decrBy, 'Add a sample that is the last value minus a number'),
  write('ts.del', del, 'Delete the samples between two timestamps'),
  write('ts.createrule', createRule, 'Create a compaction rule', {
    grows: true,
    remark: "at a ring's slaves, both keys need the same `{tag}`",
  }),
  write('ts.deleterule', deleteRule, 'Delete a compaction rule'),
  read('ts.get', get, 'Get the last sample of a time series', SHAPED),
  read('ts.range', range, 'Get or aggregate the samples between two timestamps', SHAPED),
  read('ts.revrange', revRange, 'TS.RANGE, from the latest sample to the earliest', SHAPED),
  read('ts.info', info, 'Get the settings, the labels and the rules of a time series', {
    shaped: true,
    remark: '`memoryUsage` is an estimate, and the chunks are those of a dump',
  }),
  byLabels('ts.queryindex', 'Get the keys of the time series whose labels match a filter'),
  byLabels('ts.mget', 'Get the last sample of each time series that matches a filter'),
  byLabels('ts.mrange', 'TS.RANGE for each time series that matches a filter, or for groups of them'),
  byLabels('ts.mrevrange', 'TS.MRANGE, from the latest sample to the earliest'),
  write('ts._restore', restore, 'Add stored rows to a time series', {
    event: 'restore',
    remark: 'only in Piazza, for restores of large series',
  }),
];
