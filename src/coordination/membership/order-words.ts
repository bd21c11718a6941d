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
import type { Order } from './order.ts';

export type OrderName = 'drain' | 'forget' | 'veto' | 'forfeit' | 'upgrade' | 'snapshot' | 'archive';

/** `words`: the arguments after the subcommand's name. */
export function orderOf(name: OrderName, words: readonly string[], partitions: number): Order | Failure {
  switch (name) {
    case 'drain':
    case 'forget':
      return aboutSlave(name, words);
    case 'veto':
      return vetoOf(words);
    case 'forfeit':
      return forfeitOf(words, partitions);
    case 'upgrade':
      return isOnly(admin.finish, words) ? { kind: 'upgrade' } : wrongArity('piazza|upgrade');
    case 'snapshot':
      return isOnly(admin.done, words) ? { kind: 'backup-done' } : wrongArity('piazza|snapshot');
    case 'archive':
      return archiveOf(words);
  }
}

const isOnly = (word: string, words: readonly string[]): boolean =>
  words.length === 1 && words[0]?.toUpperCase() === word;

function archiveOf(words: readonly string[]): Order | Failure {
  if (isOnly('FORGET', words)) return { kind: 'archived', report: undefined };
  const [step = '', json = '', ...more] = words;
  const report = isOnly('REPORT', [step, ...more]) ? decodeArchiveReport(json) : undefined;
  return report === undefined ? wrongArity('piazza|archive') : { kind: 'archived', report };
}

function aboutSlave(kind: 'drain' | 'forget', [id, ...more]: readonly string[]): Order | Failure {
  if (id === undefined || more.length > 0) return wrongArity(`piazza|${kind}`);
  return isName(id) ? { kind, slave: slaveId(id) } : new Failure('ERR invalid slave id');
}

function vetoOf([id, word, ...more]: readonly string[]): Order | Failure {
  const isOn = word?.toUpperCase() === 'ON';
  if (id === undefined || more.length > 0) return wrongArity('piazza|veto');
  if (!isOn && word?.toUpperCase() !== 'OFF') return new Failure('ERR a veto is ON or OFF');
  return isName(id) ? { kind: 'veto', slave: slaveId(id), isOn } : new Failure('ERR invalid slave id');
}

function forfeitOf(words: readonly string[], partitions: number): Order | Failure {
  if (words.at(-1)?.toUpperCase() !== admin.yesLoseData) {
    return new Failure(
      `ERR everything in these partitions would be lost for good: to confirm, add ${admin.yesLoseData} at the end`,
    );
  }
  const named = words.slice(0, -1);
  if (named.length === 0) return wrongArity('piazza|forfeit');
  const found = new Set<Partition>();
  for (const word of named) {
    const number = /^\d{1,5}$/.test(word) ? Number(word) : Infinity;
    if (number >= partitions) {
      return new Failure(`ERR a partition is a number from 0 to ${partitions - 1}`);
    }
    found.add(partition(number));
  }
  return { kind: 'forfeit', partitions: [...found] };
}
