/**
 * export FILE: writes every library of functions and every key as a line of NDJSON.
 *
 * The file appears under its name when it is complete. It is not a snapshot of one instant: each key is as it was at
 * some moment during the export. While a partition is lost, an export fails.
 */
import { databasesWithKeys } from '../backup/databases.ts';
import { librariesFor } from '../backup/dumped-libraries.ts';
import { Progress } from '../format/progress.ts';
import { libraryText, recordText } from '../backup/record.ts';
import { plainWord } from '../shield.ts';
import { exit, type Sink } from '../world.ts';
import { RefusedError } from '../../errors.ts';
import { type Command, type Context, ofAllDatabases, printJson } from './command.ts';

/** Keys per request. The server returns fewer if the values are large. */
const PAGE_KEYS = 512;

const FIRST = '0';

export const exportFile: Command = (parser, run) =>
  parser.command(
    'export <file>',
    'Write every key as a line of NDJSON; - writes to standard output',
    (args) => args.positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' }),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const { world } = context;
        const path = plainWord(file);
        // Before the file is touched, so that a refusal leaves no file behind.
        const source = {
          total: await totalOf(context),
          databases: await databasesWithKeys(context),
          libraries: await librariesFor('export', context),
        };
        const sink = await world.openSink(path, true);
        const keys = await pour(context, sink, source);
        // With `-`, standard output carries only the data.
        if (context.json && path !== '-') await printJson(context, { keys });
        else world.complain(`${keys} exported`);
        return exit.done;
      }),
  );

interface Source {
  readonly total: number | undefined;
  readonly databases: readonly number[];
  readonly libraries: readonly Buffer[];
}

async function pour(context: Context, sink: Sink, { total, databases, libraries }: Source): Promise<number> {
  const progress = new Progress('export', context.world);
  try {
    if (libraries.length > 0) await sink.write(linesFor(libraries.map(libraryText)));
    let keys = 0;
    for await (const lines of pagesOf(context, databases)) {
      keys += lines.length;
      if (lines.length > 0) await sink.write(linesFor(lines));
      progress.show({ keys, share: total === undefined || total === 0 ? undefined : keys / total });
    }
    await sink.finish();
    return keys;
  } catch (error) {
    await sink.abandon();
    throw error;
  } finally {
    progress.end();
  }
}

/** The keys of these databases, one after the other, as lines. */
async function* pagesOf(
  { cluster, call }: Context,
  databases: readonly number[],
): AsyncGenerator<readonly string[]> {
  for (const database of databases) {
    let cursor = FIRST;
    do {
      const page = await cluster.scan(cursor, PAGE_KEYS, { ...call, database });
      yield page.records.map((record) => recordText({ ...record, database }));
      ({ cursor } = page);
    } while (cursor !== FIRST);
  }
}

const linesFor = (lines: readonly string[]): Buffer =>
  Buffer.from(lines.map((line) => `${line}\n`).join(''), 'utf8');

/** For the progress bar only; undefined if it is not known. */
export async function totalOf({ cluster, call }: Context): Promise<number | undefined> {
  try {
    const { slaves } = await cluster.status(call);
    return slaves.reduce((sum, { own }) => sum + own.keys, 0);
  } catch (error) {
    if (error instanceof RefusedError) return undefined;
    throw error;
  }
}
