/** Findings about search indexes: those that are unloaded, are being built, or leave documents out. */
import type { IndexReport } from '../../common/index-report.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { type Finding, listed } from './finding.ts';
import { type NamedReport, namedReportsOf, type Observations } from './observations.ts';

export const indexFindings = ({ status }: Observations): readonly Finding[] =>
  namedReportsOf(status).flatMap(findingsAt);

function findingsAt({ slave, name, machine }: NamedReport): readonly Finding[] {
  if (slave?.indexes === undefined) return [];
  const indexes = slave.indexes.listed;
  const isMaster = slave.own.partitions > 0;
  const failed = listed(indexes.filter(({ state }) => state === 'failed').map((index) => index.name));
  const unloaded = listed(indexes.filter(({ state }) => state === 'over-limit').map((index) => index.name));
  const building = listed(indexes.filter(({ state }) => state === 'building').map(progressText));
  // Only the master's failures are reported, since all members fail at the same documents.
  const incomplete = listed(indexes.filter(({ failures }) => isMaster && failures > 0).map(failuresText));
  const effect = isMaster ? 'fail' : 'would fail after a failover';
  const findings: Finding[] = [];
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
    const text = `documents could not be added to index ${incomplete}`;
    const advice = 'searches miss them until they fit the schema: FT.INFO names the last one';
    findings.push({ level: 'note', check: 'indexes', text, advice });
  }
  return findings;
}

const progressText = ({ name, progress, bytes }: IndexReport): string =>
  `${name} (${Math.floor(100 * progress)}%, ${bytesText(bytes)})`;

const failuresText = ({ name, failures, lastFailure = 'unknown' }: IndexReport): string =>
  `${name} (${failures}, last: ${lastFailure})`;
