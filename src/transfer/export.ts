/**
 * Writes every library of functions and every key as a line of NDJSON.
 *
 * The file appears under its name when it is complete. It is not a snapshot of one instant: each key is as it was at
 * some moment during the export. While a partition is lost, an export fails.
 */
import { databasesWithKeys, totalOf } from './cluster/databases.ts';
import { librariesFor } from './cluster/dumped-libraries.ts';
import type { Context, Sink } from './context.ts';
import { libraryText, recordText } from './files/ndjson.ts';
import { Progress } from './progress.ts';

/** Keys per request. The server returns fewer if the values are large. */
const PAGE_KEYS = 512;

const FIRST = '0';

/** Resolves with the number of keys. */
export async function exportKeys(context: Context, path: string): Promise<number> {
  // Before the file is touched, so that a refusal leaves no file behind.
  const source = {
    total: await totalOf(context),
    databases: await databasesWithKeys(context),
    libraries: await librariesFor('export', context),
  };
  return pour(context, await context.world.openSink(path, true), source);
}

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
