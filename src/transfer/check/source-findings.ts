/** The check before a migration from Redis: findings about how one source server is set up. */
import { VERBATIM_SCRIPTS } from '../apply/stream-reader.ts';
import { type CheckFinding, type ClusterFacts, notChecked, type SourceFacts } from './finding.ts';
import { fullVersionOf, isRedis8, REDIS_8 } from '../../common/redis-version.ts';
import { blessedText } from '../unsupported-data.ts';

/** `databases` is the number of databases in the cluster. */
export function sourceFindings(source: SourceFacts, databases: number): CheckFinding[] {
  const { name, info, modules, sendsScripts } = source;
  const findings: CheckFinding[] = [];
  if (info.has('piazza_version'))
    findings.push({ severity: 'obstacle', text: `${name} is a Piazza: run move-out there instead` });
  const highest = Math.max(0, ...source.keyCounts.keys());
  if (highest >= databases) {
    const text = `${name} has keys in database ${highest}, and Piazza has only 0 to ${databases - 1}: raise --databases`;
    findings.push({ severity: 'warning', text });
  }
  if (sendsScripts && (info.has('cmdstat_eval') || info.has('cmdstat_evalsha')))
    findings.push({ severity: 'warning', text: VERBATIM_SCRIPTS });
  if (source.createsJsonPaths === true) {
    const text = `${name} has json-auto-create-deep-paths yes, and Piazza creates no missing paths: let clients create them, and restart ${name} without it`;
    findings.push({ severity: 'obstacle', text });
  }
  const blessed = Number(info.get('blessed_keys'));
  if (blessed > 0) findings.push({ severity: 'warning', text: `${name} ${blessedText(blessed)}` });
  if (modules.length > 0) {
    const text = `${name} has modules, whose commands and keys Piazza lacks: ${modules.join(', ')}`;
    findings.push({ severity: 'note', text });
  }
  return [...findings, ...defaultsFindings(source), ...statisticsFindings(source)];
}

/** A move does not change the cluster's version, which its operator may have chosen. */
export function versionFindings(
  sources: readonly SourceFacts[],
  { redisVersion }: ClusterFacts,
): readonly CheckFinding[] {
  const source = sources.find(({ info }) => isRedis8(info.get('redis_version')));
  if (source === undefined || redisVersion === REDIS_8) return [];
  const text =
    `${source.name} is Redis ${source.info.get('redis_version')}, and this cluster tells clients ${fullVersionOf()}: ` +
    `restart it with --redis-version ${REDIS_8} if they check the version, or rank search results`;
  return [{ severity: 'note', text }];
}

const defaultsFindings = ({ name, otherDefaults = [] }: SourceFacts): readonly CheckFinding[] =>
  otherDefaults.map((setting) => ({
    severity: 'obstacle',
    text: `${name} has its own ${setting}, which Piazza would not give to new keys: let clients create them, and reset it`,
  }));

function statisticsFindings({ name, info }: SourceFacts): readonly CheckFinding[] {
  if (![...info.keys()].some((field) => field.startsWith('cmdstat_'))) {
    const text = `${name} has no commandstats in INFO: its commands were not checked, and a move by scan would miss a SWAPDB`;
    return [notChecked(text)];
  }
  if (!info.has('cmdstat_wait') && !info.has('cmdstat_waitaof')) return [];
  const what = `${name} counts the move as a replica, so a WAIT for all replicas times out until the move has caught up`;
  return [{ severity: 'warning', text: `${what}: --by scan avoids that` }];
}
