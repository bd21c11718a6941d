/** Findings about a ring's rounds: slow ones, and seals that stay. */
import type { RoundTime } from '../../common/message/round-usage.ts';
import { counted, durationText } from '../../common/text/amounts.ts';
import { LATELY, roundTimeText } from '../../common/text/round-time.ts';
import type { Finding } from './finding.ts';
import { type NamedReport, namedReportsOf, type Observations } from './observations.ts';

/** A younger seal may only be waiting for a failover. */
const STUCK_MS = 10_000;

const SLOW_MS = 1_000;

const EFFECT = 'all commands and pipelines over several partitions wait for such a round';

export const roundFindings = ({ status }: Observations): readonly Finding[] =>
  namedReportsOf(status).flatMap((report) => [stuckSeals(report) ?? [], slowRound(report) ?? []].flat());

function stuckSeals({ name, usage }: NamedReport): Finding | undefined {
  if (usage?.seals === undefined || usage.seals.oldestMs < STUCK_MS) return undefined;
  const { old, oldestMs } = usage.seals;
  return {
    level: 'error',
    check: 'locks',
    text: `${name} has had ${counted(old, 'seal', 'seals')} for up to ${durationText(oldestMs)}: commands on sealed keys fail`,
    advice:
      'a seal ends when its slave hears from the owner of partition 0: start the machines that are down, and check the network',
  };
}

/** A past round that no command has held up is only noted, since each failover may cause one. */
function slowRound({ usage }: NamedReport): Finding | undefined {
  const { running, slowest } = usage?.rounds ?? {};
  if (running !== undefined && running.ms >= SLOW_MS) {
    const text = `a round has run for ${roundTimeText(running)}: ${EFFECT}`;
    return { level: 'warning', check: 'rounds', text, advice: adviceFor(running) };
  }
  if (slowest === undefined || slowest.ms < SLOW_MS) return undefined;
  return {
    level: slowest.command === undefined ? 'note' : 'warning',
    check: 'rounds',
    text: `${LATELY}, a round took ${roundTimeText(slowest)}: ${EFFECT}`,
    advice: adviceFor(slowest),
  };
}

function adviceFor({ command, slaves }: RoundTime): string {
  if (command !== undefined) return 'give it less to do in one call, or give its keys the same {tag}';
  const suspects = slaves === undefined ? 'the owner of partition 0' : 'the named slaves and their replicas';
  return `check the load, the disks and the network of ${suspects}`;
}
