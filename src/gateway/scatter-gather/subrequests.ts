/** Encodes the subrequests ("questions") of scatter-gather commands for slaves, and builds FLUSHALL and FLUSHDB. */
import { carrying } from '../../redis/commands/piazza/in-database.ts';
import { flushRefusal } from '../../redis/commands/generic/flush.ts';
import { flush } from '../../redis/commands/generic/flush-command.ts';
import type {
  CursorQuestion,
  KeysQuestion,
  ScatterGather,
  Question,
} from '../../redis/commands/scatter-gather.ts';
import { keyBytes } from '../../common/ids.ts';
import type { Failure } from '../../common/reply.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import type { Routed } from '../routing.ts';

interface Flushing {
  readonly partitions: number;
  /** The database to flush, or undefined for all databases. */
  readonly database: number | undefined;
  readonly isAllowed: boolean;
}

/** The scatter-gather command for FLUSHALL or FLUSHDB on the whole ring. */
export const flushOf = (args: readonly Buffer[], flushing: Flushing): ScatterGather | Failure =>
  flushRefusal(args, flushing.isAllowed) ?? flush(flushing.partitions, flushing.database);

const aboutRing = { write: false, isForOwner: true };

export function commandOf(
  question: Question,
): Omit<Routed & { readonly kind: 'single' }, 'kind' | 'request'> {
  const { partition } = question;
  if (question.kind === 'databases')
    return {
      partition,
      bytes: encodeCommand(['PIAZZA', 'DATABASES', `${partition}`]),
      ...aboutRing,
    };
  if (question.kind === 'indexes')
    return { partition, write: true, bytes: encodeCommand(['PIAZZA', 'FLUSHINDEXES']) };
  if (question.kind === 'flush') {
    const { database, swaps } = question;
    const only =
      database === undefined ? [] : [database, swaps].flatMap((number) => number?.toString() ?? []);
    return { partition, write: true, bytes: encodeCommand(['PIAZZA', 'FLUSH', `${partition}`, ...only]) };
  }
  const { database } = question;
  if (question.kind === 'delete')
    return { partition, write: true, bytes: carrying(database, encodeCommand(['DEL', ...question.keys])) };
  const args =
    question.kind === 'series'
      ? ['PIAZZA', 'SERIESPART', `${partition}`, ...question.args]
      : argsOf(question);
  return { partition, bytes: carrying(database, encodeCommand(args)), ...aboutRing };
}

function argsOf(question: KeysQuestion | CursorQuestion): readonly (string | Buffer)[] {
  const { partition, count, match, type } = question;
  const wanted = [`${count}`, Buffer.from(match, 'latin1')];
  const typed = type === undefined ? undefined : ['TYPE', Buffer.from(type, 'latin1')];
  if (question.kind === 'cursor')
    return ['PIAZZA', 'CURSORPART', `${partition}`, `${question.cursor}`, ...wanted, ...(typed ?? [])];
  const { place, hasExpired = false } = question;
  const only = typed ?? (hasExpired ? ['EXPIRED', 'YES'] : []);
  const from = place.after === undefined ? [] : [keyBytes(place.after)];
  return ['PIAZZA', 'KEYSPART', `${partition}`, `${place.slot}`, ...wanted, ...only, ...from];
}
