/** Replies whose elements Redis gives in any order, because it keeps them in a hash table: some hashes and sorted sets, and what it gathers of sets. */
import { Members, Pairs, type Reply } from '../../src/common/reply.ts';
import { decodeReply } from '../../src/redis/resp/decoder.ts';
import { encodeReply } from '../../src/redis/resp/writer.ts';

/** Of how many elements a row consists. */
const widths: Readonly<Record<string, number>> = {
  hgetall: 2,
  hkeys: 1,
  hvals: 1,
  hrandfield: 1,
  hscan: 2,
  sdiff: 1,
  sunion: 1,
  spop: 1,
  zscan: 2,
};

/** The reply of this command with its rows sorted; as it is if it has none. */
export function sortedReply(name: string, wire: string): string {
  const width = widths[name];
  const elements = width === undefined ? undefined : elementsIn(decodeReply(Buffer.from(wire, 'latin1')));
  if (width === undefined || elements === undefined) return wire;
  const texts = elements.map((element) => encodeReply(element, 2).toString('latin1'));
  const rows = texts.flatMap((_, at) => (at % width === 0 ? [texts.slice(at, at + width).join('')] : []));
  return wire.slice(0, 1) + rows.sort().join('');
}

/** Those of HSCAN are behind a cursor. */
function elementsIn(reply: Reply): readonly Reply[] | undefined {
  if (reply instanceof Pairs)
    return reply.entries.flatMap(([name, value]) => [Buffer.from(name.toString(), 'utf8'), value]);
  if (reply instanceof Members) return reply.elements;
  if (!Array.isArray(reply)) return undefined;
  const list = reply as readonly Reply[]; // Array.isArray loses the type's readonly.
  return Array.isArray(list[1]) && !Array.isArray(list[0]) ? (list[1] as readonly Reply[]) : list;
}
