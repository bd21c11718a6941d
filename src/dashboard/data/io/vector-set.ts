/** Reads the members of a vector set, with their attributes and vectors. */
import type { Command } from '../../../common/message/console.ts';
import { runOne } from '../../io/commands.ts';
import { argOf, errorIn, isPartial, scalarOf, startOf, type Text, textsOf } from '../../replies.ts';
import { type Page, PAGE_ROWS } from '../kind.ts';
import { CELL_BYTES } from './elements.ts';
import { askFitting, type Located, runAll } from './keyspace.ts';

export interface Member {
  readonly name: Text;
  readonly attributes: Text | undefined;
}

/** `from` is a lower bound of VRANGE, which lists the members in the order of their bytes. */
export async function readMembers({ database, key }: Located, from: string): Promise<Page<Member>> {
  // One member more than a page tells whether there is a next page, and where it begins.
  const range = (count: number): Command => ['VRANGE', key, from, '+', `${count + 1}`];
  const { reply, count } = await askFitting(range, PAGE_ROWS, { database });
  const names = textsOf(reply).slice(0, count);
  const next = textsOf(reply)[count];
  const commands = names.map((name) => ['VGETATTR', key, startOf(name)]);
  const replies = await runAll(commands, { database, cutAt: CELL_BYTES });
  return {
    rows: names.map((name, at) => ({ name, attributes: errorIn(replies[at]) ?? scalarOf(replies[at]) })),
    next: next === undefined ? undefined : `[${startOf(next)}`,
  };
}

/** The name, the attributes and the vector of a member. */
export async function readMember({ database, key }: Located, name: Text): Promise<readonly Text[]> {
  const vector = await runOne(['VEMB', key, startOf(name)], { database });
  if (textsOf(vector).length === 0) throw new Error('This member is gone.');
  const attributes = await runOne(['VGETATTR', key, startOf(name)], { database });
  const numbers = textsOf(vector).map(argOf).join(' ');
  return [name, scalarOf(attributes) ?? '', isPartial(vector) ? `${numbers} …` : numbers];
}
