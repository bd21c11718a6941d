/**
 * Parses an operator's order.
 *
 *     DRAIN id
 *     FORGET id
 *     VETO id ON|OFF
 *     FORFEIT partition [partition …] YES-LOSE-DATA
 *     UPGRADE FINISH
 *     SNAPSHOT DONE
 *
 * Only the syntax is checked here. The coordinator checks whether the slave exists and whether the partitions are lost.
 */
import { textOf, wrongArity } from '../../redis/commands/errors.ts';
import { isName, partition, type Partition, slaveId } from '../../common/ids.ts';
import { admin } from '../../common/message/admin.ts';
import { Failure } from '../../common/reply.ts';
import type { Order } from './order.ts';

/** Parses the words after `PIAZZA`. Undefined if they are not an order. */
export function orderOf(words: readonly Buffer[], partitions: number): Order | Failure | undefined {
  const [name, ...rest] = words.map((word) => textOf(word));
  switch (name?.toUpperCase()) {
    case admin.drain:
      return aboutSlave('drain', rest);
    case admin.forget:
      return aboutSlave('forget', rest);
    case admin.veto:
      return vetoOf(rest);
    case admin.forfeit:
      return forfeitOf(rest, partitions);
    case admin.upgrade:
      return isOnly(admin.finish, rest) ? { kind: 'upgrade' } : wrongArity('piazza|upgrade');
    case admin.snapshot:
      return isOnly(admin.done, rest) ? { kind: 'backup-done' } : wrongArity('piazza|snapshot');
    default:
      return undefined;
  }
}

const isOnly = (word: string, words: readonly string[]): boolean =>
  words.length === 1 && words[0]?.toUpperCase() === word;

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
