/** Builds the reply to a label query from the series that match, in all partitions. */
import { key } from '../../../../common/ids.ts';
import { noteWork } from '../../../../common/memory/drawing.ts';
import { Failure, Members, Pairs, PerProtocol, type Reply } from '../../../../common/reply.ts';
import type { Read } from '../../../keyspace/data.ts';
import { nameOf } from '../../../keyspace/elements.ts';
import type { AllKeys } from '../../../keyspace/entry.ts';
import { ResultBudget } from '../../../keyspace/result-budget.ts';
import { decodePairs, type Label } from '../layout.ts';
import { sampleReply, samplesReply } from '../ranges/sample-list.ts';
import { widthOf } from '../ranges/selection.ts';
import { groupsOf, reduced } from './groups.ts';
import { type Match, matchesOf } from './matching.ts';
import { type Grouping, type LabelQuery, labelQueryIn, type Shown } from './query.ts';

const noPermission = new Failure(
  "NOPERM TSDB: current user doesn't have read permission to one or more keys that match the specified filter",
);

export const queryByLabels: Read = (args, data) => {
  const query = labelQueryIn(args);
  const all = data.allKeys();
  const found = all.committed.seriesMatching?.(args, all) ?? matchesOf(query, data, all);
  return labelReplyOf(query, found, all.isVisible);
};

/** A series in a reply. RESP3 has it as an entry of a map, with more elements than RESP2. */
interface Listed {
  readonly name: Buffer;
  readonly resp2: readonly Reply[];
  readonly resp3: readonly Reply[];
}

/**
 * TS.QUERYINDEX leaves out the keys that the user may not read, as KEYS does. The other queries fail for such a key.
 */
export function labelReplyOf(
  query: LabelQuery,
  all: readonly Match[],
  isVisible: AllKeys['isVisible'],
): Reply {
  const found = all.filter(([name]) => isVisible(key(name)));
  found.sort(([one], [other]) => {
    noteWork();
    return one.compare(other);
  });
  if (query.kind === 'keys') return new Members(found.map(([name]) => name));
  if (found.length < all.length) return noPermission;
  const listed = listedOf(query, found, new ResultBudget());
  return new PerProtocol(
    listed.map(({ name, resp2 }) => [name, ...resp2]),
    new Pairs(listed.map(({ name, resp3 }) => [name, resp3])),
  );
}

type WithSamples = Exclude<LabelQuery, { kind: 'keys' }>;

function listedOf(query: WithSamples, found: readonly Match[], budget: ResultBudget): readonly Listed[] {
  if (query.kind === 'range' && query.grouping !== undefined) {
    const { grouping } = query;
    return groupsOf(found, grouping.label).map((group) =>
      listedGroupOf({ ...query, grouping }, group, budget),
    );
  }
  const names = query.kind === 'range' ? (query.range.aggregation?.aggregators ?? []) : [];
  const aggregators = new Pairs([['aggregators', names.map((name) => Buffer.from(name))]]);
  const excludesEmpty = query.kind === 'range' && query.excludesEmpty;
  const kept = excludesEmpty ? found.filter(([, , packed]) => packed.length > 0) : found;
  return kept.map(([name, encoded, packed]) => {
    const labels = labelsReplyOf(encoded.length > 0 ? decodePairs(encoded) : [], query.shown, budget);
    const samples = query.kind === 'last' ? sampleReply(packed) : samplesReply(packed, widthOf(query.range));
    const resp2 = [labels, samples];
    return { name, resp2, resp3: query.kind === 'last' ? resp2 : [labels, aggregators, samples] };
  });
}

const REDUCER = Buffer.from('__reducer__');
const SOURCE = Buffer.from('__source__');

function listedGroupOf(
  { shown, range, grouping }: WithSamples & { readonly kind: 'range'; readonly grouping: Grouping },
  [value, members]: readonly [Buffer, readonly Match[]],
  budget: ResultBudget,
): Listed {
  const sources = members.map(([name]) => name);
  const reducer = Buffer.from(grouping.reducer);
  const own: Label = [grouping.label, value];
  const labels: readonly Label[] = [
    own,
    [REDUCER, reducer],
    [SOURCE, Buffer.from(sources.map(nameOf).join(), 'latin1')],
  ];
  const samples = samplesReply(reduced(members, grouping.reducer, range, budget), 1);
  return {
    name: Buffer.concat([grouping.label, Buffer.from('='), value]),
    resp2: [labelsReplyOf(labels, shown, budget), samples],
    resp3: [
      labelsReplyOf(shown === 'all' ? [own] : labels, shown, budget),
      new Pairs([['reducers', [reducer]]]),
      new Pairs([['sources', sources]]),
      samples,
    ],
  };
}

const isSameName = (one: Buffer, other: Buffer): boolean =>
  one.length === other.length && nameOf(one).toLowerCase() === nameOf(other).toLowerCase();

/** As in Redis, SELECTED_LABELS ignores the case of names, and gives nil for a label that is missing. */
function labelsReplyOf(labels: readonly Label[], shown: Shown, budget: ResultBudget): Reply {
  const pairs =
    shown === 'all'
      ? labels
      : shown.map(
          (wanted) => labels.find(([name]) => isSameName(name, wanted)) ?? ([wanted, undefined] as const),
        );
  for (const [name, value] of pairs) budget.add(name.length + (value?.length ?? 0), 2);
  return new Pairs(pairs, 'nested');
}
