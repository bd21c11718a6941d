/** Findings about cross-partition transactions: locks that stay, and copies that approach their limit. */
import { bytesText, counted, durationText } from '../../common/text/amounts.ts';
import { type Finding, listed } from './finding.ts';
import { type NamedReport, namedReportsOf, type Observations } from './observations.ts';

/** A younger lock may only be waiting for a failover. */
const STUCK_MS = 10_000;

export const transactionFindings = ({ status }: Observations): readonly Finding[] =>
  namedReportsOf(status).flatMap((report) => [stuckLocks(report) ?? [], largeCopy(report) ?? []].flat());

function stuckLocks({ name, usage }: NamedReport): Finding | undefined {
  if (usage?.locks === undefined || usage.locks.oldestMs < STUCK_MS) return undefined;
  const { old, oldestMs, awaited } = usage.locks;
  const hosts = awaited.filter(({ locks }) => locks > 0).map(({ partition }) => `partition ${partition}`);
  return {
    level: 'error',
    check: 'locks',
    text: `${name} has held ${counted(old, 'lock', 'locks')} for up to ${durationText(oldestMs)}: commands on locked keys fail`,
    advice: `locks end when a gateway reaches both it and ${listed(hosts)}: start the machines that are down, and check the network`,
  };
}

function largeCopy({ name, usage }: NamedReport): Finding | undefined {
  if (usage?.largeCopy === undefined) return undefined;
  const { command, key, bytes, bytesMax } = usage.largeCopy;
  const what = bytes < bytesMax ? `copied ${bytesText(bytes)}` : 'had too much to copy';
  return {
    level: 'warning',
    check: 'large-copies',
    text: `in the last hour, ${command} at ${name} ${what} between partitions${key === undefined ? '' : `, for ${key}`}; the limit is ${bytesText(bytesMax)}`,
    advice: 'give its keys the same {tag}, or move the data to a cluster with --together',
  };
}
