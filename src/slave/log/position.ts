/**
 * A position in a partition's log: the epoch and sequence number of an entry.
 *
 * Logs are compared by (epoch, seq), never by length alone: one entry of a newer epoch counts for more than any number
 * of older ones (F4).
 */
import { epoch, type Epoch } from '../../common/ids.ts';

export interface Position {
  readonly epoch: Epoch;
  readonly seq: number;
}

/** Before the first entry. */
export const START: Position = { epoch: epoch(0), seq: 0 };

export const comparePositions = (a: Position, b: Position): number => a.epoch - b.epoch || a.seq - b.seq;

export const samePosition = (a: Position, b: Position): boolean => a.epoch === b.epoch && a.seq === b.seq;
