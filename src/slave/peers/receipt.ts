/**
 * Receipts: two small frames that tell a slave whether another one reads the data that it is sent (W7).
 *
 *     data … data, `check` 7 ───► read in its turn, behind the data
 *                            ◄─── `checked` 7
 *
 * The sender puts a numbered `check` behind its data, and the peer echoes the number once it has read that far. The
 * connection layer (`peer-links.ts`) handles both frames; the slave's state machine never sees them.
 */
import { open, seal, startFrame } from './envelope.ts';

export interface Receipt {
  readonly kind: 'check' | 'checked';
  readonly number: number;
}

const TYPES = { check: 18, checked: 19 } as const;
const NUMBER_BYTES = 6;

export function encodeReceipt({ kind, number }: Receipt): Buffer {
  const writer = startFrame(TYPES[kind], NUMBER_BYTES);
  writer.u48(number);
  return seal(writer);
}

export const isReceipt = (frame: Buffer): boolean => frame[0] === TYPES.check || frame[0] === TYPES.checked;

/** Returns undefined for an invalid frame. */
export function decodeReceipt(frame: Buffer): Receipt | undefined {
  const opened = open(frame);
  if (opened === undefined || !isReceipt(frame) || opened.tail.length > 0) return undefined;
  const number = opened.head.u48();
  const kind = opened.type === TYPES.check ? 'check' : 'checked';
  return opened.head.isDone() ? { kind, number } : undefined;
}
