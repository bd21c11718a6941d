/** Findings about data availability: missing replicas, and machines whose failure the cluster would not survive. */
import { LOST_QUORUM } from '../../common/metadata-log/forced-quorum.ts';
import type { Status } from '../../common/message/admin.ts';
import { isSlowing } from '../../common/message/health.ts';
import { counted } from '../../common/text/amounts.ts';
import { forcedAtOf } from '../../common/view.ts';
import { absenceFindings, flappingFindings } from './absences.ts';
import { type Finding, listed } from './finding.ts';
import { graceFindings, holdFindings } from './holds.ts';
import { isOneRedis } from './machines.ts';
import { nameOf, type NamedReport, type Observations, namedReportsOf, quotedEvent } from './observations.ts';
import { STARTING } from './quorum.ts';
import { wordingOf } from '../text/wording.ts';
import { safetyText } from '../text/machines-text.ts';
import { named } from '../../common/text/phrase.ts';

/** The minimum number of machines at which a majority survives one failure. */
const MACHINES_MIN = 3;

/** A retried copy that has not failed for this long is taken to be making progress. */
const RETRY_MS = 60_000;

export function availabilityFindings(seen: Observations): readonly Finding[] {
  const { status } = seen;
  const holds = holdFindings(status);
  const found = [
    ...absenceFindings(seen),
    ...stalled(seen),
    ...(holds ?? []),
    ...(unavailable(status) ?? withoutWrites(status) ?? (holds === undefined ? replicas(status) : [])),
  ];
  // Report "not safe to lose a machine" only if there is no other finding, which would already explain the cause.
  return [...found, ...(found.length === 0 ? safety(status) : []), ...flappingFindings(seen)];
}

/** Whether there is nowhere to build the missing replicas. */
export function lacksSlaves({ slaves, replicas: wanted }: Status): boolean {
  const usable = slaves.filter(({ state, sick }) => state !== 'dead' && !isSlowing(sick));
  return usable.length < (wanted === 'all' ? slaves.length : wanted);
}

/** Reports replica copies that keep failing, for example because two slaves cannot reach each other. */
function stalled({ status, events, now }: Observations): readonly Finding[] {
  const last = events.findLast(({ kind }) => ['not-copied', 'copied', 'healthy'].includes(kind));
  if (status.state !== 'healing' || last?.kind !== 'not-copied') return [];
  if (now - last.at > RETRY_MS && status.healing.bytesPerSecond > 0) return [];
  const ports = status.slaves.flatMap(({ state, peerAddress }) => (state === 'dead' ? [] : peerAddress));
  const forced =
    forcedAtOf(status.epoch) === undefined
      ? ''
      : '. A voter that force-quorum has given up needs its directory moved aside';
  const advice = `see that the servers have free space, and reach each other by TCP at ${listed(ports)}${forced}`;
  return [{ level: 'error', check: 'replicas', text: quotedEvent(last, status), advice }];
}

function unavailable(status: Status): readonly Finding[] | undefined {
  const { state, lost = [], partitions } = status;
  if (state !== 'unavailable') return undefined;
  const error = { level: 'error', check: 'replicas' } as const;
  if (lost.length === 0) {
    const advice = isOneRedis(status) ? 'start all machines' : 'start its slaves';
    const text = 'the cluster serves no keys yet';
    return [{ ...error, text, advice: `${advice}, and read their logs`, impact: STARTING }];
  }
  const refused = forcedAtOf(status.epoch) === undefined ? '' : `If they are refused, ${LOST_QUORUM}. `;
  const holders = listed(
    [...new Set(lost.flatMap((partition) => partition.slaves))].map(named).map(wordingOf(status)),
  );
  const where = partitions === 1 ? '' : ` in ${lost.length} of ${partitions} partitions`;
  const isConductorLost = partitions > 1 && lost.some(({ partition }) => partition === 0);
  const spanning = isConductorLost ? ', and so do transactions over several partitions' : '';
  return [
    {
      ...error,
      text: isOneRedis(status)
        ? 'no live machine has all the data'
        : `no live slave has the keys of ${counted(lost.length, 'partition', 'partitions')}`,
      advice: `start one of the servers that had the data: ${holders}. ${refused}If they are gone for good: piazza-client forfeit, and restore a backup`,
      impact: {
        condition: 'unavailable',
        effect: `reads and writes fail with CLUSTERDOWN${where}${spanning}`,
      },
    },
  ];
}

function withoutWrites({
  withoutWrites: count,
  partitions,
  healing,
}: Status): readonly Finding[] | undefined {
  if (count === undefined) return undefined;
  const where = partitions === 1 ? '' : ` in ${count} of ${partitions} partitions`;
  const copying = healing.copiedBytes > 0 ? 'wait for the replica that is being copied, or ' : '';
  return [
    {
      level: 'error',
      check: 'replicas',
      text: 'too few replicas are left to acknowledge a write (--min-replicas)',
      advice: `${copying}bring back a machine that is down, sick or full, or add one`,
      impact: { condition: 'read-only', effect: `writes fail with NOREPLICAS${where}; reads go on` },
    },
  ];
}

function replicas(status: Status): readonly Finding[] {
  const { state, replicas: wanted } = status;
  if (state === 'healthy') return [];
  const warning = { level: 'warning', check: 'replicas' } as const;
  if (state === 'degraded' || lacksSlaves(status)) {
    const text = `some keys have fewer replicas than they should (--replicas ${wanted})`;
    return [{ ...warning, text, advice: shortageAdvice(status) }];
  }
  const advice = 'stop no machine until piazza-client status --watch says healthy';
  return graceFindings(status) ?? [{ ...warning, text: healingText(status), advice }];
}

const shortageAdvice = (status: Status): string =>
  namedReportsOf(status).some(isAiling)
    ? 'bring back the machines that are down, sick or full, or add one; stop no other meanwhile'
    : `add a ${isOneRedis(status) ? 'machine' : 'slave'}, and stop no other meanwhile`;

const isAiling = ({ isAlive, slave }: NamedReport): boolean =>
  !isAlive || slave?.space === 'low' || (slave?.sick ?? slave?.damage) !== undefined;

function healingText(status: Status): string {
  const { partitions } = status.healing;
  if (partitions === 0) return 'the votes of the metadata log are being spread';
  return isOneRedis(status)
    ? 'a replica is missing or catching up, or the master is changing'
    : `${counted(partitions, 'partition is', 'partitions are')} ${changeText(status)}`;
}

/**
 * Describes the healing partitions. If a slave is dead and nothing is being copied, they are waiting for its return.
 */
const changeText = ({ slaves, healing }: Status): string =>
  slaves.some(({ state }) => state === 'dead') && healing.copiedBytes === 0
    ? 'short of a replica'
    : 'being copied or changing owner';

function safety(status: Status): readonly Finding[] {
  const { safety: said, machines } = status;
  // Say nothing while a dump is being loaded. That has its own finding, which may advise restarting a machine.
  if (said.isSafe || status.dump !== undefined) return [];
  const text = safetyText(status);
  // A single machine is the operator's choice, so it only gets a note.
  const level = machines.length > 1 ? 'warning' : 'note';
  return [{ level, check: 'replicas', text, advice: safetyAdvice(status) }];
}

function safetyAdvice(status: Status): string {
  const { machines, replicas: wanted } = status;
  if (machines.length < MACHINES_MIN)
    return machines.some(({ servers }) => servers.some(({ slave }) => slave !== undefined))
      ? 'to survive that, run three machines that all have the data: piazza-server --servers A,B,C'
      : 'to survive that, run the ring on three machines: see "From npm start to three machines" in docs/operating.md';
  const ailing = namedReportsOf(status).filter(({ slave }) => (slave?.sick ?? slave?.damage) !== undefined);
  if (ailing.length > 0) return `mend or replace ${listed(ailing.map(nameOf))}, and stop no other meanwhile`;
  if (wanted === 1) return 'to survive that, keep each key on several machines: see --replicas';
  return 'stop no machine until /safez answers ok. If it never does, fix or add what this finding names';
}
