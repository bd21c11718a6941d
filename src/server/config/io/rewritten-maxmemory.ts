/**
 * Which values of `maxmemory` and its policy CONFIG REWRITE has put into a machine's `redis.conf`. A start with one of them asks the
 * cluster for nothing: it would undo a later CONFIG SET.
 *
 * The file `rewritten-maxmemory` has a line `name value` for each. It is written before the `redis.conf`, and keeps what that says
 * until then, so a crash between the two does no harm.
 */
import { join } from 'node:path';

import type { Maxmemory, MaxmemoryChange } from '../../../common/maxmemory.ts';
import type { Named } from '../../../redis/session/config/rewrites.ts';
import { keepText, textOf } from './replacement.ts';

const pathIn = (home: string): string => join(home, 'rewritten-maxmemory');

const linesOf = (values: readonly Named[]): readonly string[] => values.map((named) => named.join(' '));

/** `said`: what the configuration says now. `coming`: what is about to be written. Returns the lines that are kept. */
export async function noteRewritten(
  home: string,
  said: readonly Named[],
  coming: readonly Named[],
): Promise<ReadonlySet<string>> {
  const before = (await textOf(pathIn(home))).split('\n');
  const lines = new Set([...linesOf(said).filter((line) => before.includes(line)), ...linesOf(coming)]);
  await keepText(pathIn(home), [...lines].sort().join('\n'));
  return lines;
}

/** Those options of a start that are from a rewrite. A value that an operator has replaced is forgotten: it may be asked for later. */
export async function rewrittenAmong(home: string, { bytes, policy }: Maxmemory): Promise<MaxmemoryChange> {
  const ofBytes: Named = ['maxmemory', `${bytes}`];
  const ofPolicy: Named = ['maxmemory-policy', policy];
  const lines = await noteRewritten(home, [ofBytes, ofPolicy], []);
  return { ...(lines.has(ofBytes.join(' ')) && { bytes }), ...(lines.has(ofPolicy.join(' ')) && { policy }) };
}
