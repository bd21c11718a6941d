/** Reads pages of a collection, and carries out edits. */
import type { Command } from '../../../common/message/console.ts';
import { addAll } from '../../../common/util/add-to.ts';
import { errorIn, isCut, leavesOf, listOf, scalarOf, type Text } from '../../replies.ts';
import { run, runOne } from '../../io/commands.ts';
import { CHANGED, type Check, type Edit, markOf, scriptOf } from '../edit.ts';
import { type Kind, NO_EXPIRY, type Page, PAGE_ROWS, type Reader, type Row } from '../kind.ts';
import { askFitting, type Located, PER_SCAN } from './keyspace.ts';

/** Cells are truncated to this length, which is more than a table row shows. */
export const CELL_BYTES = 512;
/** The maximum number of scan commands for one page of a search. The page then shows the matches found so far. */
const SCANS_MAX = 20;

export interface ReadRow extends Row {
  /** The command that returned this row. */
  readonly source: Command;
}

export async function readPage(database: number, reader: Reader, start: string): Promise<Page<ReadRow>> {
  const isSparse = reader.manner === 'sparse';
  const rows: ReadRow[] = [];
  let next: string | undefined = start;
  for (
    let scans = isSparse ? SCANS_MAX : 1;
    scans > 0 && next !== undefined && rows.length < PAGE_ROWS;
    scans -= 1
  ) {
    const from: string = next;
    const commandFor = (count: number): Command => reader.command(from, count);
    // The first scan of a search asks for only one page of rows, because the pattern may match everything.
    const wanted = isSparse && scans < SCANS_MAX ? PER_SCAN : PAGE_ROWS;
    const { reply, count } = await askFitting(commandFor, wanted, { database, cutAt: CELL_BYTES });
    const page = reader.page(reply, from, count);
    addAll(
      rows,
      page.rows.map((row) => ({ ...row, source: commandFor(count) })),
    );
    ({ next } = page);
  }
  return { rows, next };
}

/** Reloads a row's truncated cells, up to the length that can be edited. */
export async function wholeRow(database: number, row: ReadRow): Promise<Row> {
  const whole = row.cells.filter(isCut).map(({ sha1 }) => sha1);
  if (whole.length === 0) return row;
  const cuts = leavesOf(await runOne(row.source, { database, cutAt: CELL_BYTES, whole })).filter(isCut);
  const wholeOf = (cell: Text): Text => {
    if (!isCut(cell)) return cell;
    const found = cuts.find(({ sha1 }) => sha1 === cell.sha1);
    if (found === undefined) throw new Error('This has changed since it was loaded.');
    return found.start.length === found.bytes ? found.start : found;
  };
  return { ...row, cells: row.cells.map(wholeOf) };
}

/** Adds expiry times to the rows whose names are not truncated, if the user may query them. */
export async function withExpiries<One extends Row>(
  { database, key }: Located,
  kind: Kind,
  rows: readonly One[],
): Promise<readonly One[]> {
  const names = rows.map(({ cells }) => cells[0]).filter((name) => typeof name === 'string');
  if (kind.expiries === undefined || names.length === 0) return rows;
  const [reply] = await run([kind.expiries(key, names)], { database });
  const error = errorIn(reply);
  if (error !== undefined && !error.startsWith('NOPERM ')) throw new Error(error);
  const times = new Map<Text | undefined, unknown>(listOf(reply).map((time, at) => [names[at], time]));
  return rows.map((row) => {
    const time = times.get(row.cells[0]);
    return typeof time === 'number' && time >= NO_EXPIRY ? { ...row, expiresAt: time } : row;
  });
}

/** Applies an edit. If nothing was written, rejects with a message for the user. */
export async function apply({ database, key }: Located, edit: Edit): Promise<void> {
  if (edit.checks.length === 0 && edit.writes.length === 1) return applyInSteps(database, edit);
  const [reply] = await run([scriptOf(key, edit)], { database });
  const error = errorIn(reply);
  if (error !== undefined && NO_SCRIPTS.test(error) && edit.isByIndex !== true)
    return applyInSteps(database, edit);
  if (error !== undefined) throw new Error(error.replace(/ script: \w+, on @user_script:\d+\.$/, ''));
  if (reply !== 0) throw new Error(edit.checks[Number(scalarOf(reply)) - 1]?.otherwise ?? CHANGED);
}

const replyTo = async ({ command }: Check, database: number): Promise<Text | undefined> =>
  scalarOf(leavesOf(await runOne(command, { database }))[0]);

export interface NewerValue {
  /** What the edit's check gets now, and the value in that reply. */
  readonly reply: Text;
  readonly value: Text;
}

/**
 * The value that has taken the place of the edited one. Undefined if the element is unchanged or gone, or if the edit
 * goes by an index, at which another element may be by now.
 */
export async function newerValueOf({ database }: Located, edit: Edit): Promise<NewerValue | undefined> {
  const check =
    edit.isByIndex === true ? undefined : edit.checks.find(({ valueIn }) => valueIn !== undefined);
  const reply = check && (await replyTo(check, database));
  if (reply === undefined || markOf(reply) === markOf(check?.is)) return undefined;
  const value = check?.valueIn?.(reply);
  return value === undefined ? undefined : { reply, value };
}

const NO_SCRIPTS = /^NOPERM .*'eval'/;

/**
 * The fallback for a user who may not run scripts. Another client's write can then come between a check and our write.
 */
async function applyInSteps(database: number, { checks, writes }: Edit): Promise<void> {
  for (const check of checks)
    if (markOf(await replyTo(check, database)) !== markOf(check.is)) throw new Error(check.otherwise);
  for (const command of writes) await runOne(command, { database });
}
