/** TS.CREATERULE and TS.DELETERULE. */
import { fault } from '../../../../common/fault.ts';
import { key } from '../../../../common/ids.ts';
import { OK } from '../../../../common/reply.ts';
import { argument } from '../../../keyspace/data.ts';
import type { Write } from '../../../keyspace/write-set.ts';
import { wrongArity } from '../../../resp/errors.ts';
import { Accumulator } from '../aggregators.ts';
import { existingAt, refusal } from '../opening.ts';
import { Options, timestampOf } from '../options.ts';
import { aggregatorsIn } from '../ranges/query.ts';
import { destinationOf, rulesOf, sourceOf } from './links.ts';
import { type Rule, RULES_MAX } from './rule.ts';

const tooManyRules = fault('LIMIT', `a time series has at most ${RULES_MAX} compaction rules`);

/** `TS.CREATERULE source destination AGGREGATION aggregator duration [alignment]` */
export const createRule: Write = (args, writeSet) => {
  const rule = ruleIn(args);
  if (rule === undefined) return wrongArity('ts.createrule');
  if (rule.destination.equals(argument(args, 1)))
    throw refusal('the source key and destination key should be different');
  const source = existingAt(args, writeSet);
  if (sourceOf(source) !== undefined) throw refusal('the source key already has a source rule');
  const destination = existingAt(args, writeSet, 2);
  if (rulesOf(destination).length > 0) throw refusal('the destination key already has a dst rule');
  if (sourceOf(destination) !== undefined) throw refusal('the destination key already has a src rule');
  const rules = rulesOf(source);
  if (rules.length >= RULES_MAX) return tooManyRules;
  source.series.setRules([...rules, rule]);
  source.series.setSource(undefined);
  destination.series.setRules([]);
  destination.series.setSource(argument(args, 1));
  writeSet.tell(source.name, ['ts.createrule:src']);
  writeSet.tell(destination.name, ['ts.createrule:dest']);
  return OK;
};

function ruleIn(args: readonly Buffer[]): Rule | undefined {
  const found = args.length === 6 || args.length === 7 ? aggregatorsIn(new Options(args, 3)) : undefined;
  if (found === undefined) return undefined;
  const [aggregator, ...others] = found.aggregators;
  const alignment = args[6] === undefined ? 0n : timestampOf(args[6]);
  if (alignment === undefined) throw refusal("Couldn't parse alignTimestamp");
  if (aggregator === undefined || others.length > 0)
    throw refusal('CREATERULE requires exactly one aggregation type');
  const gathered = new Accumulator(aggregator);
  return { destination: argument(args, 2), duration: found.duration, alignment, open: undefined, gathered };
}

/** `TS.DELETERULE source destination` */
export const deleteRule: Write = (args, writeSet) => {
  const source = existingAt(args, writeSet);
  const rules = rulesOf(source);
  const rule = rules.find(({ destination }) => destination.equals(argument(args, 2)));
  if (rule === undefined) throw refusal('compaction rule does not exist');
  const destination = destinationOf(source, rule);
  source.series.setRules(rules.filter((other) => other !== rule));
  destination?.setSource(undefined);
  writeSet.tell(source.name, ['ts.deleterule:src']);
  if (destination !== undefined) writeSet.tell(key(rule.destination), ['ts.deleterule:dest']);
  return OK;
};
