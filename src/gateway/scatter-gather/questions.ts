/** Scatter-gather commands at the gateway: turns their questions into commands for slaves, and adds FLUSHALL. */
import { carrying } from '../../redis/commands/piazza/elsewhere.ts';
import { flushRefusal } from '../../redis/types/generic/flush.ts';
import { flush, type Supports } from '../../redis/types/generic/flush-command.ts';
import type { ScatterGather, Question } from '../../redis/commands/scatter-gather.ts';
import { keyBytes } from '../../common/ids.ts';
import type { Failure } from '../../common/reply.ts';
import { encodeCommand } from '../../redis/protocol/writer.ts';
import type { Routed } from '../route.ts';

/** About as many as a client can hold in one answer. */
export const KEYS_MAX = 1_000_000;

interface Flushing {
  readonly partitions: number;
  /** Undefined: all. */
  readonly database: number | undefined;
  readonly isAllowed: boolean;
  readonly supports: Supports;
}

/** For FLUSHALL and FLUSHDB on the whole ring. */
export const flushOf = (args: readonly Buffer[], flushing: Flushing): ScatterGather | Failure =>
  flushRefusal(args, flushing.isAllowed) ?? flush(flushing.partitions, flushing.database, flushing.supports);

const aboutRing = { write: false, isForOwner: true };

export function commandOf(
  question: Question,
): Omit<Routed & { readonly kind: 'single' }, 'kind' | 'request'> {
  const { partition } = question;
  if (question.kind === 'databases')
    return {
      partition,
      bytes: encodeCommand(['PIAZZA', 'DATABASES', `${partition}`, 'COUNTS']),
      ...aboutRing,
    };
  if (question.kind === 'flush') {
    const { database, swaps } = question;
    const only =
      database === undefined ? [] : [database, swaps].flatMap((number) => number?.toString() ?? []);
    return { partition, write: true, bytes: encodeCommand(['PIAZZA', 'FLUSH', `${partition}`, ...only]) };
  }
  const { database } = question;
  if (question.kind === 'delete')
    return { partition, write: true, bytes: carrying(database, encodeCommand(['DEL', ...question.keys])) };
  const { place, count, match, type, hasExpired = false } = question;
  const untyped = hasExpired ? ['EXPIRED', 'YES'] : [];
  const only = type === undefined ? untyped : ['TYPE', Buffer.from(type, 'latin1')];
  const from = place.after === undefined ? [] : [keyBytes(place.after)];
  const words = [
    'PIAZZA',
    'KEYSPART',
    `${partition}`,
    `${place.slot}`,
    `${count}`,
    Buffer.from(match, 'latin1'),
  ];
  const bytes = carrying(database, encodeCommand([...words, ...only, ...from]));
  return { partition, bytes, ...aboutRing };
}
