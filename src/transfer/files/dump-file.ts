/** Reads a file that should be a Redis dump, and says what is wrong with it. */
import { DumpError } from '../../redis/rdb/dump-error.ts';
import { DumpReader, type DumpRecord } from '../../redis/dumps/reader.ts';
import { TextMode } from '../../redis/dumps/text-mode.ts';
import { ELEMENTS_MAX, PART_BYTES_MAX, STRING_BYTES_MAX, VALUE_BYTES_MAX } from '../../common/limits.ts';
import { ProgressBar } from '../progress.ts';
import type { KeptSource, World } from '../context.ts';

/** The reader's limits. Larger values are yielded in parts. */
export const LIMITS = {
  bytesMax: PART_BYTES_MAX,
  textBytesMax: VALUE_BYTES_MAX,
  textsMax: ELEMENTS_MAX,
  stringBytesMax: STRING_BYTES_MAX,
};

export const newReader = (): DumpReader => new DumpReader(LIMITS);

export const newSkimmingReader = (): DumpReader => new DumpReader({ ...LIMITS, skims: true });

/**
 * Yields the dump's records in order. `name` labels the progress bar.
 *
 * @throws DumpError at the first defect. The dump is only known to be intact once all of it has been read.
 */
export async function* dumpRecords(
  name: string,
  source: KeptSource,
  world: World,
  reader: DumpReader,
): AsyncGenerator<DumpRecord> {
  const progress = new ProgressBar(name, world);
  let bytes = 0;
  let keys = 0;
  try {
    for await (const chunk of source.read()) {
      bytes += chunk.length;
      for (const record of reader.push(chunk)) {
        keys += Number(record.goesOn !== true);
        yield record;
      }
      progress.show({ keys, share: source.bytes === undefined ? undefined : bytes / source.bytes });
    }
    reader.end();
  } finally {
    progress.end();
  }
}

/** The users in a dump that was checked; undefined if it has none. */
export async function usersIn(source: KeptSource): Promise<Buffer | undefined> {
  const reader = newReader();
  for await (const chunk of source.read()) {
    // The users precede the first key.
    const hasKey = reader.push(chunk).next().done !== true;
    if (hasKey) break;
  }
  return reader.users;
}

/** Describes a `DumpError`, in words that follow the file's name. Rethrows other errors. */
export async function dumpComplaint(error: unknown, source: KeptSource): Promise<string> {
  if (!(error instanceof DumpError)) throw error;
  const isText = error.isDamaged && (await isTextMode(source));
  return isText ? 'was copied as text, which has changed its bytes: copy it as a binary file' : error.message;
}

async function isTextMode(source: KeptSource): Promise<boolean> {
  const mode = new TextMode();
  for await (const chunk of source.read()) if (!mode.push(chunk)) return false;
  return mode.end();
}
