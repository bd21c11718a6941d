/** The finding that a ring has outgrown its partitions. Nothing is broken then, so it is only a note. */
import { SLOTS } from '../../common/ids.ts';
import { hasTooFewPartitions, PARTITIONS_PER_SLAVE, unevennessOf } from '../../common/partition-count.ts';
import { counted } from '../../common/text/amounts.ts';
import type { Finding } from './finding.ts';
import type { Observations } from './observations.ts';

export function partitionFindings({ status }: Observations): readonly Finding[] {
  const { partitions, replicas } = status;
  const slaves = status.slaves.filter(({ state }) => state !== 'dead' && state !== 'draining').length;
  // Slaves that all hold every key store the same writes, whichever of them owns more.
  const doAllHoldAll = replicas === 'all' || replicas >= slaves;
  if (doAllHoldAll || !hasTooFewPartitions(partitions, slaves)) return [];
  const text = `${partitions} partitions are too few for ${slaves} slaves: ${effectOf(partitions, slaves)}`;
  const advice =
    `to use all slaves evenly, start a new ring with --partitions ${advisedFor(slaves)} or more, ` +
    'and move the data there with "piazza-client move-out"';
  return [{ level: 'note', check: 'partitions', text, advice }];
}

const effectOf = (partitions: number, slaves: number): string =>
  slaves > partitions
    ? `${counted(slaves - partitions, 'slave owns', 'slaves own')} nothing`
    : `the fullest slave owns ${unevennessOf(partitions, slaves).toFixed(1)} times the mean`;

const advisedFor = (slaves: number): number =>
  Math.min(SLOTS, 2 ** Math.ceil(Math.log2(PARTITIONS_PER_SLAVE * slaves)));
