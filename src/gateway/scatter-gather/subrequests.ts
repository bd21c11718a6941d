/** Encodes the subrequests ("questions") of scatter-gather commands for slaves. */
import { carrying } from '../../redis/commands/piazza/in-database.ts';
import { contextIn, DEFAULT_CONTEXT } from '../../redis/commands/context.ts';
import type { CursorQuestion, KeysQuestion, Question } from '../../redis/commands/scatter-gather.ts';
import { nameOf } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { bytesOfText } from '../../common/util/short-copy.ts';
import type { PartitionRead } from '../../redis/frontend/session/local-slave.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import type { Routed } from '../routing.ts';

const aboutRing = { write: false, isForOwner: true };

export function commandOf(
  question: Question,
): Omit<Routed & { readonly kind: 'single' }, 'kind' | 'request'> {
  const { partition } = question;
  if (isRead(question)) {
    const { name, args, database } = readOf(question);
    return {
      partition,
      bytes: carrying(
        contextIn(DEFAULT_CONTEXT, database),
        encodeCommand(['PIAZZA', name.toUpperCase(), ...args]),
      ),
      ...aboutRing,
    };
  }
  invariant(question.kind !== 'indexes', 'a gateway flushes a ring in a round');
  if (question.kind === 'flush') {
    const { database, swaps } = question;
    const only =
      database === undefined ? [] : [database, swaps].flatMap((number) => number?.toString() ?? []);
    return { partition, write: true, bytes: encodeCommand(['PIAZZA', 'FLUSH', `${partition}`, ...only]) };
  }
  const { database, keys } = question;
  return {
    partition,
    write: true,
    bytes: carrying(contextIn(DEFAULT_CONTEXT, database), encodeCommand(['DEL', ...keys])),
  };
}

type ReadQuestion = Question & { readonly kind: 'databases' | 'keys' | 'cursor' };

export const isRead = (question: Question): question is ReadQuestion =>
  question.kind === 'databases' || question.kind === 'keys' || question.kind === 'cursor';

export function readOf(question: ReadQuestion): PartitionRead {
  const partition = bytesOfText(`${question.partition}`);
  if (question.kind === 'databases') return { name: 'databases', args: [partition], database: 0 };
  const name = question.kind === 'cursor' ? 'cursorpart' : 'keyspart';
  return { name, args: [partition, ...textsOf(question).map(bytesOfText)], database: question.database };
}

/** The arguments after the partition, in latin1. */
function textsOf(question: KeysQuestion | CursorQuestion): readonly string[] {
  const { count, match, type } = question;
  const wanted = [`${count}`, match];
  const typed = type === undefined ? undefined : ['TYPE', type];
  if (question.kind === 'cursor') return [`${question.cursor}`, ...wanted, ...(typed ?? [])];
  const { place, hasExpired = false } = question;
  const only = typed ?? (hasExpired ? ['EXPIRED', 'YES'] : []);
  const from = place.after === undefined ? [] : [nameOf(place.after)];
  return [`${place.slot}`, ...wanted, ...only, ...from];
}
