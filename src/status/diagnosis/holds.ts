/** Findings about failovers and rebuilds that wait for missing machines, although a live one has the data. */
import type { Status } from '../../common/message/admin.ts';
import type { Hold } from '../../common/message/holds.ts';
import { durationText } from '../../common/text/amounts.ts';
import { named } from '../../common/text/phrase.ts';
import { wordingOf } from '../text/wording.ts';
import { type Finding, listed } from './finding.ts';

/** Why the live members are not enough, and the risk of going on without the others. */
const REASONS: Readonly<Record<string, readonly [why: string, risk: string]>> = {
  'too-few': ['has all the data, but cannot acknowledge a write alone', 'That loses nothing'],
  rebooted: ['has lost power, and may lack the last write', 'That may lose the last write'],
  damaged: ['has damaged data', 'That loses what is damaged'],
};

/** The findings for failovers that wait for missing machines. Undefined if no failover is waiting. */
export const holdFindings = (status: Status): readonly Finding[] | undefined =>
  status.holds?.map((hold) => findingOf(hold, status));

function findingOf({ reason, partitions, missing, present, leftMs }: Hold, status: Status): Finding {
  const names = (slaves: readonly string[]): string => listed(slaves.map(named).map(wordingOf(status)));
  const [why, risk] = REASONS[reason] ?? ['is not enough', 'That may lose data'];
  const howLong = leftMs === undefined ? 'without a time limit' : `for another ${durationText(leftMs)}`;
  const where = status.partitions === 1 ? '' : ` in ${partitions} of ${status.partitions} partitions`;
  const add = reason === 'too-few' ? ', or add a machine' : '';
  const commands = missing.map((slave) => `piazza-client forget ${slave}`).join(', and ');
  return {
    level: 'error',
    check: 'replicas',
    text: `the failover waits for ${names(missing)}, ${howLong}: ${names(present)} ${why}`,
    advice: `start one of them${add}. If they are gone for good: ${commands}. ${risk}`,
    impact: { condition: 'unavailable', effect: `reads and writes fail${where}` },
  };
}

/** The findings for replica rebuilds that `--rejoin-grace` is delaying. Undefined if no rebuild is delayed. */
export function graceFindings(status: Status): readonly Finding[] | undefined {
  const findings = status.slaves.flatMap(({ id, graceLeftMs }): readonly Finding[] => {
    if (graceLeftMs === undefined) return [];
    const name = wordingOf(status)(named(id));
    const text = `some keys are short of a replica: the rebuild waits for ${name}, for another ${durationText(graceLeftMs)} (--rejoin-grace)`;
    const advice = `stop no other machine meanwhile. If it is gone for good, piazza-client forget ${id} ends the wait`;
    return [{ level: 'warning', check: 'replicas', text, advice }];
  });
  return findings.length === 0 ? undefined : findings;
}
