/**
 * The preflight check of `move-out` (a live migration out of Piazza): derives obstacles and warnings from facts about
 * the target.
 */
import { counted, durationText } from '../../common/text/amounts.ts';
import { type CheckFinding, notChecked } from '../check/finding.ts';
import { type Calls, callsText } from '../check/used-commands.ts';
import { SKIP_ADVICE } from '../indexes/compatibility.ts';

/** The first Redis version that has streams and functions as Piazza writes them. */
const VERSION_MIN = 7;

const CLOCK_AHEAD_MS_MAX = 1_000;

export interface OutFacts {
  readonly name: string;
  readonly isPiazza: boolean;
  readonly version: string;
  readonly isReplica: boolean;
  /** Whether the target has several partitions or shards, and the source only one. */
  readonly dividesKeys: boolean;
  readonly keys: number;
  readonly libraries: number;
  readonly indexes: number;
  /** The quoted names of the search indexes of the source, if the target has no search. */
  readonly unfitIndexes: readonly string[];
  /** The databases that have keys at the source, but do not exist at the target. */
  readonly missingDatabases: readonly number[];
  /** The target's `maxmemory-policy`, if it can evict keys. */
  readonly evictsBy: string | undefined;
  /** Whether the target's INFO counts evicted keys. */
  readonly countsEvictions: boolean;
  /** A lower bound on how far the target's clock is ahead of the source's. Undefined if TIME is not answered. */
  readonly aheadMs: number | undefined;
  /** Commands that were used at the source, and that the target lacks. */
  readonly lacking: Calls;
  /** Whether the source is known to have expiring hash fields, and the target does not support them. */
  readonly lacksFieldTimes: boolean;
  /** Whether `--skip` is given, which may leave out what the target cannot hold. */
  readonly skips: boolean;
}

type Rule = readonly [applies: boolean, severity: CheckFinding['severity'] | 'unchecked', text: string];

/** Returns the findings, the most severe first. */
export function outFindings(facts: OutFacts): readonly CheckFinding[] {
  return [...obstaclesOf(facts), ...misfitsOf(facts), ...warningsOf(facts)]
    .filter(([applies]) => applies)
    .map(([, severity, text]) =>
      severity === 'unchecked'
        ? notChecked(`${facts.name} ${text}`)
        : { severity, text: `${facts.name} ${text}` },
    );
}

function obstaclesOf({
  keys,
  libraries,
  indexes,
  unfitIndexes,
  version,
  isReplica,
  aheadMs = 0,
}: OutFacts): readonly Rule[] {
  const empty = 'a move needs an empty target';
  return [
    [keys > 0, 'obstacle', `has ${counted(keys, 'key', 'keys')}: ${empty}`],
    [libraries > 0, 'obstacle', `has functions: ${empty}`],
    [indexes > 0, 'obstacle', `has search indexes: ${empty}`],
    [
      unfitIndexes.length > 0,
      'obstacle',
      `has no search, which is needed for ${unfitIndexes.join(', ')}: ${SKIP_ADVICE}`,
    ],
    [
      parseInt(version) < VERSION_MIN,
      'obstacle',
      `is Redis ${version}: a move needs ${VERSION_MIN}.0 or later`,
    ],
    [isReplica, 'obstacle', 'is a replica: name its master'],
    [
      aheadMs > CLOCK_AHEAD_MS_MAX,
      'obstacle',
      `has a clock that is ${durationText(aheadMs)} ahead, so keys would expire early: set it right`,
    ],
  ];
}

function misfitsOf({ missingDatabases, lacksFieldTimes, skips }: OutFacts): readonly Rule[] {
  const severity = skips ? 'warning' : 'obstacle';
  return [
    [
      missingDatabases.length > 0,
      severity,
      `has no database ${missingDatabases.join(', ')}, where this cluster has keys`,
    ],
    [
      lacksFieldTimes,
      severity,
      'cannot hold fields that expire, which this cluster has: take Redis 7.4 or Valkey 9',
    ],
  ];
}

function warningsOf(facts: OutFacts): readonly Rule[] {
  const { lacking, evictsBy, dividesKeys, isPiazza, countsEvictions, aheadMs, version } = facts;
  return [
    [lacking.length > 0, 'warning', `lacks ${callsText(lacking)}`],
    [evictsBy !== undefined, 'warning', `evicts keys (${evictsBy}): the move stops if it does`],
    [
      !countsEvictions,
      'unchecked',
      'does not report whether it evicts keys: run compare before the cut-over',
    ],
    [aheadMs === undefined, 'unchecked', 'does not answer TIME: if its clock is ahead, keys expire early'],
    [version === '', 'unchecked', `does not report its version: a move needs ${VERSION_MIN}.0 or later`],
    [
      dividesKeys,
      'warning',
      isPiazza
        ? 'is a ring: a transaction or script over several partitions takes longer'
        : 'needs the keys of a transaction or a script in one slot: give them the same {tag}',
    ],
  ];
}
