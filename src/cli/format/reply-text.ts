/**
 * Formats replies for people, as redis-cli does, or raw for a pipe.
 *
 *     1) "red"
 *     2) (integer) 7
 *     3) 1) (nil)
 *        2) (empty array)
 */
import { quoted } from '../../common/text/quoted.ts';
import { Double, Encoded, Failure, Pairs, PerProtocol, type Reply, Simple } from '../../common/reply.ts';
import { elementsOf } from '../../redis/resp/writer.ts';
import { isUtf8 } from '../../common/io/plain-text.ts';

/** The text has no newline at the end. */
export function replyText(reply: Reply): string {
  if (reply === undefined) return '(nil)';
  if (typeof reply === 'number' || typeof reply === 'bigint') return `(integer) ${reply}`;
  if (Buffer.isBuffer(reply)) return quoted(reply);
  if (reply instanceof Simple) return reply.text;
  if (reply instanceof Failure) return `(error) ${reply.text}`;
  if (reply instanceof Encoded) return replyText(reply.plain());
  if (reply instanceof PerProtocol) return replyText(reply.resp3);
  if (reply instanceof Double) return `(double) ${reply.value}`;
  if (reply instanceof Pairs) return pairsText(reply);
  return listText(elementsOf(reply, 3));
}

function listText(list: readonly Reply[]): string {
  if (list.length === 0) return '(empty array)';
  const width = String(list.length).length;
  return list
    .map((item, index) => hung(`${String(index + 1).padStart(width)}) `, replyText(item)))
    .join('\n');
}

function pairsText({ entries }: Pairs): string {
  if (entries.length === 0) return '(empty hash)';
  const width = String(entries.length).length;
  return entries
    .map(([name, value], index) =>
      hung(
        `${String(index + 1).padStart(width)}# `,
        `${quoted(Buffer.isBuffer(name) ? name : Buffer.from(`${name}`))} => ${replyText(value)}`,
      ),
    )
    .join('\n');
}

/** Puts a label before the first line, and indents the others by its length. */
const hung = (label: string, text: string): string =>
  label + text.replaceAll('\n', `\n${' '.repeat(label.length)}`);

/** One line of JSON. Bytes that are not UTF-8 become `{ "base64": … }`. */
export function jsonReply(reply: Reply): string {
  if (reply === undefined) return 'null';
  if (typeof reply === 'number' || typeof reply === 'bigint') return `${reply}`;
  if (Buffer.isBuffer(reply))
    return JSON.stringify(isUtf8(reply) ? reply.toString() : { base64: reply.toString('base64') });
  if (reply instanceof Simple) return JSON.stringify(reply.text);
  if (reply instanceof Failure) return JSON.stringify({ error: reply.text });
  if (reply instanceof Encoded) return jsonReply(reply.plain());
  if (reply instanceof PerProtocol) return jsonReply(reply.resp2);
  if (reply instanceof Double) return JSON.stringify(`${reply.value}`);
  if (reply instanceof Pairs)
    return `{${reply.entries.map(([name, value]) => `${JSON.stringify(String(name))}:${jsonReply(value)}`).join(',')}}`;
  return `[${elementsOf(reply, 2).map(jsonReply).join(',')}]`;
}

/** Raw output for scripts: unescaped bytes, one element per line. */
export function rawReply(reply: Reply): Buffer {
  if (Buffer.isBuffer(reply)) return Buffer.concat([reply, Buffer.from('\n')]);
  if (reply instanceof Pairs)
    return Buffer.concat(
      reply.entries.flatMap(([name, value]) => [
        rawReply(typeof name === 'string' ? Buffer.from(name) : name),
        rawReply(value),
      ]),
    );
  if (Array.isArray(reply)) return Buffer.concat(reply.map(rawReply));
  if (reply instanceof Simple || reply instanceof Failure) return Buffer.from(`${reply.text}\n`);
  if (reply instanceof Double) return Buffer.from(`${reply.value}\n`);
  return Buffer.from(typeof reply === 'number' ? `${reply}\n` : '\n');
}
