/** Findings about search indexes: those that are unloaded, are being built, or leave documents out. */
import { type IndexReport, unloadedIn } from '../../common/index-report.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { type Finding, listed } from './finding.ts';
import { type NamedReport, namedReportsOf, type Observations } from './observations.ts';

export function indexFindings({ status }: Observations): readonly Finding[] {
  const reports = namedReportsOf(status);
  return [...betterMasterAmong(reports), ...omissionsAmong(reports), ...reports.flatMap(findingsAt)];
}

function omissionsAmong(reports: readonly NamedReport[]): readonly Finding[] {
  const indexes = reports.flatMap(({ slave }) => slave?.indexes?.listed ?? []);
  const names = new Set(indexes.filter(({ hasOmissions }) => hasOmissions === true).map(({ name }) => name));
  if (names.size === 0) return [];
  const text = `index ${listed([...names])} cannot take a document, so its searches fail`;
  const advice = 'change or delete the document: the error of FT.SEARCH names its key and the cause';
  return [{ level: 'warning', check: 'indexes', text, advice }];
}

function betterMasterAmong(reports: readonly NamedReport[]): readonly Finding[] {
  const readyAt = ({ slave }: NamedReport): number => slave?.indexes?.counts.ready ?? 0;
  const [master, other] = reports.filter(({ slave }) => slave !== undefined && slave.own.partitions > 0);
  // A ring has several owners, and no master.
  if (master === undefined || other !== undefined) return [];
  const better = reports.find(
    (one) =>
      readyAt(one) > readyAt(master) && unloadedIn(one.slave?.indexes) < unloadedIn(master.slave?.indexes),
  );
  if (better === undefined) return [];
  const text = `${master.name} is the master, and has fewer search indexes loaded than ${better.name}`;
  const advice = 'SENTINEL FAILOVER, or a restart of the master, moves searches to a replica';
  return [{ level: 'error', check: 'indexes', text, advice, machine: master.machine }];
}

function findingsAt({ slave, name, machine }: NamedReport): readonly Finding[] {
  if (slave?.indexes === undefined) return [];
  const indexes = slave.indexes.listed;
  const isMaster = slave.own.partitions > 0;
  const namesOf = (isWanted: (index: IndexReport) => boolean): string =>
    listed(indexes.filter(isWanted).map((index) => index.name));
  const quarantined = namesOf(({ isQuarantined }) => isQuarantined === true);
  const failed = namesOf(({ state, isQuarantined }) => state === 'failed' && isQuarantined !== true);
  const unloaded = namesOf(({ state }) => state === 'over-limit');
  const building = listed(indexes.filter(({ state }) => state === 'building').map(progressText));
  // Only the master's failures are reported, since all members fail at the same documents.
  const incomplete = listed(
    indexes
      .filter(({ failures, hasOmissions }) => isMaster && failures > 0 && hasOmissions !== true)
      .map(failuresText),
  );
  const effect = isMaster ? 'fail' : 'would fail after a failover';
  const findings: Finding[] = [];
  if (quarantined !== '') {
    const text = `${name} crashed while indexing a document of index ${quarantined}, whose searches ${effect}`;
    const advice = `delete the key that ${isMaster ? 'FT.INFO or ' : ''}its log names, and the index is rebuilt`;
    findings.push({ level: 'error', check: 'indexes', text, advice, machine });
  }
  if (failed !== '') {
    const text = `${name} had an internal error in index ${failed}, whose searches ${effect}`;
    const advice = 'restart it, and report the error in its log';
    findings.push({ level: 'error', check: 'indexes', text, advice, machine });
  }
  if (unloaded !== '') {
    const text = `${name} has no room for index ${unloaded}, whose searches ${effect}`;
    const advice = 'restart it with more --index-memory, or index less (docs/troubleshooting.md)';
    findings.push({ level: 'error', check: 'indexes', text, advice, machine });
  }
  if (building !== '') {
    const text = `${name} is building index ${building}`;
    const advice = `${isMaster ? 'searches wait for that; ' : ''}stop no machine until /safez answers ok`;
    findings.push({ level: 'note', check: 'indexes', text, advice, machine });
  }
  if (incomplete !== '') {
    const text = `documents failed in index ${incomplete}`;
    const advice = 'searches can miss them until they fit the schema: FT.INFO names the last one';
    findings.push({ level: 'note', check: 'indexes', text, advice });
  }
  return findings;
}

const progressText = ({ name, progress, bytes }: IndexReport): string =>
  `${name} (${Math.floor(100 * progress)}%, ${bytesText(bytes)})`;

const failuresText = ({ name, failures, lastFailure = 'unknown' }: IndexReport): string =>
  `${name} (${failures}, last: ${lastFailure})`;
