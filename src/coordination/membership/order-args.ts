/**
 * Parses an admin command, such as `PIAZZA DRAIN id`.
 *
 * Only the syntax is checked here. The coordinator checks whether the slave exists and whether the partitions are lost.
 */
import { wrongArity } from '../../redis/resp/errors.ts';
import { isName, partition, type Partition, slaveId } from '../../common/ids.ts';
import { admin } from '../../common/message/admin.ts';
import { decodeArchiveReport } from '../../common/message/archive.ts';
import { Failure } from '../../common/reply.ts';
import type { AdminCommand } from './order.ts';

export type OrderName = 'drain' | 'forget' | 'veto' | 'forfeit' | 'snapshot' | 'archive';

/** `args`: the arguments after the subcommand's name. */
export function orderOf(
  name: OrderName,
  args: readonly string[],
  partitions: number,
): AdminCommand | Failure {
  switch (name) {
    case 'drain':
    case 'forget':
      return aboutSlave(name, args);
    case 'veto':
      return vetoOf(args);
    case 'forfeit':
      return forfeitOf(args, partitions);
    case 'snapshot':
      return isOnly(admin.done, args) ? { kind: 'backup-done' } : wrongArity('piazza|snapshot');
    case 'archive':
      return archiveOf(args);
  }
}

const isOnly = (arg: string, args: readonly string[]): boolean =>
  args.length === 1 && args[0]?.toUpperCase() === arg;

function archiveOf(args: readonly string[]): AdminCommand | Failure {
  if (isOnly('FORGET', args)) return { kind: 'archived', report: undefined };
  const [step = '', json = '', ...more] = args;
  const report = isOnly('REPORT', [step, ...more]) ? decodeArchiveReport(json) : undefined;
  return report === undefined ? wrongArity('piazza|archive') : { kind: 'archived', report };
}

function aboutSlave(kind: 'drain' | 'forget', [id, ...more]: readonly string[]): AdminCommand | Failure {
  if (id === undefined || more.length > 0) return wrongArity(`piazza|${kind}`);
  return isName(id) ? { kind, slave: slaveId(id) } : new Failure('ERR invalid slave id');
}

function vetoOf([id, arg, ...more]: readonly string[]): AdminCommand | Failure {
  const isOn = arg?.toUpperCase() === 'ON';
  if (id === undefined || more.length > 0) return wrongArity('piazza|veto');
  if (!isOn && arg?.toUpperCase() !== 'OFF') return new Failure('ERR a veto is ON or OFF');
  return isName(id) ? { kind: 'veto', slave: slaveId(id), isOn } : new Failure('ERR invalid slave id');
}

function forfeitOf(args: readonly string[], partitions: number): AdminCommand | Failure {
  if (args.at(-1)?.toUpperCase() !== admin.yesLoseData) {
    return new Failure(
      `ERR everything in these partitions would be lost for good: to confirm, add ${admin.yesLoseData} at the end`,
    );
  }
  const named = args.slice(0, -1);
  if (named.length === 0) return wrongArity('piazza|forfeit');
  const found = new Set<Partition>();
  for (const arg of named) {
    const number = /^\d{1,5}$/.test(arg) ? Number(arg) : Infinity;
    if (number >= partitions) {
      return new Failure(`ERR a partition is a number from 0 to ${partitions - 1}`);
    }
    found.add(partition(number));
  }
  return { kind: 'forfeit', partitions: [...found] };
}
