/**
 * Scans all partitions page by page: defines the cursor format, and converts a slave's page into the client's reply.
 *
 *    cursor "0" ─► partition 0 ─► "0:a2V5" ─► … ─► "1:" ─► partition 1 ─► … ─► end of the last one ─► "0"
 *
 * A cursor names a partition and the last key of the page before (base64, as the slave wrote it). Nothing is remembered
 * between two pages, so a cursor survives a failover. The order of keys within a partition is the slave's business. A
 * slave sends a page as [next, items]. The client gets [cursor, items], with the bytes of the items unchanged.
 */
import { ElementCursor } from '../../redis/resp/encoded-elements.ts';
import { SIGN } from '../../redis/resp/sign.ts';

export interface Cursor {
  readonly partition: number;
  /** The last key of the previous page, in base64. Empty at the beginning of a partition. */
  readonly after: string;
}

/** The maximum length of `Cursor.after`. A stored key has just over 1 KiB at most, and base64 adds a third. */
const AFTER_MAX = 1_400;
const CURSOR = new RegExp(`^(\\d{1,5}):([A-Za-z0-9+/]{0,${AFTER_MAX}}={0,2})$`);

const BEGIN_OR_END = '0';

export function decodeCursor(text: string, partitions: number): Cursor | undefined {
  if (text === BEGIN_OR_END) return { partition: 0, after: '' };
  const found = CURSOR.exec(text);
  const index = Number(found?.[1]);
  return found === null || index >= partitions ? undefined : { partition: index, after: found[2] ?? '' };
}

export function encodeCursor({ partition, after }: Cursor, partitions: number): string {
  if (partition >= partitions) return BEGIN_OR_END;
  return partition === 0 && after === '' ? BEGIN_OR_END : `${partition}:${after}`;
}

/** Replaces the slave's position in a page with the gateway's cursor. Undefined if the reply is not a page. */
export function rewrapPage(raw: Buffer, partition: number, partitions: number): Buffer | undefined {
  const page = new ElementCursor(raw);
  if (!page.nextIsArrayOf(2) || !page.next() || page.sign !== SIGN.bulk) return undefined;
  if (page.length < 0 || page.length > AFTER_MAX) return undefined;
  const after = page.content.toString('latin1');
  const going = after === '' ? { partition: partition + 1, after } : { partition, after };
  const cursor = encodeCursor(going, partitions);
  const items = raw.subarray(page.end);
  return Buffer.concat([Buffer.from(`*2\r\n$${cursor.length}\r\n${cursor}\r\n`, 'latin1'), items]);
}
