/**
 * Reads the manifest of a multi-part AOF (Redis 7.0 and later). Unknown name-value pairs in a line are ignored.
 *
 *     file appendonly.aof.2.base.rdb seq 2 type b      the base file (at most one)
 *     file appendonly.aof.1.incr.aof seq 1 type h      history: an old file, superseded by the base
 *     file appendonly.aof.2.incr.aof seq 2 type i      incremental: commands after the base, loaded in this order
 */
import { DumpError } from '../../rdb/dump-error.ts';
import { splitInline } from '../../resp/inline.ts';

interface Line {
  readonly name: string;
  readonly seq: number;
  readonly type: string;
}

/**
 * The names of the files to load, in order. `text` is the manifest, with one character per byte.
 *
 * @throws DumpError if Redis would reject the manifest.
 */
export function partsIn(text: string): readonly string[] {
  if (text === '') throw new DumpError('is empty');
  const bases: Line[] = [];
  const increments: Line[] = [];
  for (const [index, whole] of text.split(/(?<=\n)/).entries()) {
    if (whole.startsWith('#')) continue;
    const line = lineIn(whole);
    const why = line === undefined ? 'it is not a valid manifest entry' : misfitOf(line, bases, increments);
    if (why !== undefined) throw new DumpError(`is damaged in line ${index + 1}: ${why}`);
    if (line?.type === 'b') bases.push(line);
    if (line?.type === 'i') increments.push(line);
  }
  return [...bases, ...increments].map(({ name }) => name);
}

function lineIn(whole: string): Line | undefined {
  const split = splitInline(Buffer.from(whole.trim(), 'latin1'));
  if (!whole.endsWith('\n') || split.kind === 'broken' || split.args.length % 2 !== 0) return undefined;
  const words = split.args.map(String);
  const valueOf = (wanted: string): string =>
    words.findLast((_, at) => at % 2 === 1 && words[at - 1]?.toLowerCase() === wanted) ?? '';
  const line = { name: valueOf('file'), seq: parseInt(valueOf('seq'), 10), type: valueOf('type').charAt(0) };
  return line.name !== '' && line.seq > 0 && /^[bhi]$/.test(line.type) ? line : undefined;
}

function misfitOf(
  { name, seq, type }: Line,
  bases: readonly Line[],
  increments: readonly Line[],
): string | undefined {
  if (/[/\\\0]/.test(name)) return 'it names a path instead of a file';
  if (type === 'b' && bases.length > 0) return 'it names a second base';
  return type === 'i' && seq <= (increments.at(-1)?.seq ?? 0)
    ? 'its sequence number is not higher than the previous one'
    : undefined;
}
