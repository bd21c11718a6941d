/** Writes a dump from the store of this machine's stopped slave, without a cluster. */
import { extract } from '../../../archive/io/extract.ts';
import type { Log } from '../../../common/io/log.ts';
import type { RedisVersion } from '../../../common/redis-version.ts';
import type { DumpFile } from '../../../gateway/io/backup-child.ts';
import type { WholeCopy } from '../../../slave/serving/backup/whole-copy.ts';
import { processWorld } from '../../../transfer/process-world.ts';
import { openDumpSink } from './dump-sink.ts';

interface Store extends WholeCopy {
  /** The server's own data folder, which also takes a temporary copy of the data. */
  readonly home: string;
  readonly redisVersion: RedisVersion;
  readonly log: Log;
}

/** Resolves only if the file is complete and durable. */
export async function writeStoreDump(
  file: DumpFile,
  { home, log, redisVersion, ...whole }: Store,
): Promise<void> {
  const world = {
    ...processWorld,
    openSink: () => openDumpSink(file),
    complain: (line: string) => log.info(line),
  };
  const onlooker = { world, signal: new AbortController().signal };
  await extract(onlooker, home, { path: file.path, family: file.family, dir: home, whole, redisVersion });
}
