/** Findings about a process whose one thread for commands has had almost no idle time for a minute. */
import type { Status } from '../../common/message/admin.ts';
import { percentText } from '../../common/text/amounts.ts';
import type { Finding } from './finding.ts';
import { type NamedReport, namedReportsOf, type Observations } from './observations.ts';

const SATURATED_SHARE = 0.9;

/** A saturated thread with less processor time than this mostly waits, so that spreading its commands helps little. */
const WORKING_SHARE = 0.5;

const WAITS =
  'it waits for a processor, or for data that is not in memory: give its machine or container more of these, or move other programs away';

export const saturationFindings = ({ status }: Observations): readonly Finding[] =>
  namedReportsOf(status).flatMap((report) =>
    hasBackgroundWork(report, status) ? [] : (findingOf(report, status) ?? []),
  );

/** Copying replicas, loading a dump and building an index take whatever time clients leave, and then end. */
const hasBackgroundWork = ({ slave }: NamedReport, { state, dump }: Status): boolean =>
  dump !== undefined ||
  (slave !== undefined && (state === 'healing' || (slave.indexes?.counts.building ?? 0) > 0));

function findingOf(report: NamedReport, status: Status): Finding | undefined {
  const load = report.usage?.thread?.sustained;
  if (!report.isAlive || load === undefined || load.busy < SATURATED_SHARE) return undefined;
  const isWaiting = load.processor < WORKING_SHARE;
  const cause = isWaiting ? `, but had a processor for only ${percentText(load.processor)}` : '';
  return {
    level: 'warning',
    check: 'busy',
    text: `${report.name} is saturated: its thread was busy for ${percentText(load.busy)} of the last minute${cause}`,
    advice: isWaiting ? WAITS : adviceFor(report, status),
    machine: report.machine,
  };
}

function adviceFor({ slave, usage }: NamedReport, status: Status): string {
  if (slave === undefined)
    return 'spread the clients over more gateways, or let cluster clients connect to the slaves';
  const look = 'piazza-client hotkeys and SLOWLOG GET show costly keys and commands';
  if (status.partitions === 1)
    return `${look}. Otherwise read from replicas, or move into a ring of several partitions (docs/moving.md)`;
  const spread =
    slave.own.partitions > 1
      ? 'If the load is spread over many keys, add a slave that has a processor of its own'
      : 'It owns at most one partition, so only a ring with more partitions can spread its keys (docs/moving.md)';
  const rounds =
    '. One slave runs all rounds: if those are the load, give keys that are used together the same {tag}';
  return `${look}. ${spread}${(usage?.rounds?.completed ?? 0) > 0 ? rounds : ''}`;
}
