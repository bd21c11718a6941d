/** Two ways to see whether a source takes writes although its writers should stand still. */
import { counted } from '../../../../common/text/amounts.ts';
import { AbortedError } from '../../../errors.ts';
import type { Server } from '../../source/io/server.ts';
import { LateWrites } from '../../source/late-writes.ts';
import { type Feed, offsetOf } from './replica.ts';

/** Of one source, and one question. */
const NAMED_MAX = 5;

export interface Witness {
  /** Begins to look, from this moment on. `isFenced`: the masters refuse writes. */
  begin(masters: readonly Server[], isFenced: boolean): Promise<void>;
  /** A line for each of the first writes since the last call. */
  writes(signal: AbortSignal): Promise<readonly string[]>;
  end(): void;
}

/** Reads the stream. Keys go on expiring, so removals do not count. */
export class StreamWitness implements Witness {
  readonly #feeds: readonly Feed[];

  constructor(feeds: readonly Feed[]) {
    this.#feeds = feeds;
  }

  async begin(): Promise<void> {
    const begin = async (feed: Feed): Promise<void> => {
      const { spool } = feed.link;
      if (spool === undefined) return;
      spool.keptFrom = spool.end;
      spool.keptFrom = await offsetOf(feed);
    };
    await Promise.all(this.#feeds.map(begin));
  }

  async writes(signal: AbortSignal): Promise<readonly string[]> {
    return (await Promise.all(this.#feeds.map((feed) => writesIn(feed, signal)))).flat();
  }

  end(): void {
    for (const { link } of this.#feeds) if (link.spool !== undefined) link.spool.keptFrom = undefined;
  }
}

async function writesIn(feed: Feed, signal: AbortSignal): Promise<readonly string[]> {
  const { spool } = feed.link;
  const end = await offsetOf(feed);
  let at = spool?.keptFrom ?? end;
  if (spool === undefined || at >= end) return [];
  const [late, named] = [new LateWrites(), new Set<string>()];
  for await (const chunk of spool.readStream(at, signal)) {
    for (const write of late.push(chunk.subarray(0, end - at)))
      if (named.size < NAMED_MAX) named.add(`${feed.source.name} has done ${write}`);
    at += chunk.length;
    if (at >= end) break;
  }
  if (signal.aborted) throw new AbortedError(true);
  spool.keptFrom = end;
  return [...named];
}

/** Without a stream there is only a count of changes. Expiry does not raise it, but some reads do, so a fence is trusted more. */
export class CountWitness implements Witness {
  #counts = new Map<Server, number>();

  async begin(masters: readonly Server[], isFenced: boolean): Promise<void> {
    const areOpen = await Promise.all(
      masters.map(async (server) => !isFenced || (await letsScriptsPass(server))),
    );
    this.#counts = await countsAt(masters.filter((_, index) => areOpen[index]));
  }

  async writes(): Promise<readonly string[]> {
    const before = this.#counts;
    this.#counts = await countsAt([...before.keys()]);
    return [...this.#counts].flatMap(([server, count]) => {
      // A dump that was saved meanwhile has lowered it.
      const changes = count - (before.get(server) ?? 0);
      return changes > 0 ? [`${server.name} has made ${counted(changes, 'change', 'changes')}`] : [];
    });
  }

  end(): void {
    this.#counts.clear();
  }
}

const letsScriptsPass = async (server: Server): Promise<boolean> =>
  Number.parseInt((await server.info('server')).get('redis_version') ?? '', 10) < 7;

async function countsAt(servers: readonly Server[]): Promise<Map<Server, number>> {
  const countAt = async (server: Server): Promise<[Server, number]> => {
    const count = (await server.info('persistence')).get('rdb_changes_since_last_save');
    return [server, Number(count ?? 0)];
  };
  return new Map(await Promise.all(servers.map(countAt)));
}
