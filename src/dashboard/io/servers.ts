/** The servers that clients connect to, and their slow logs. */
import type { ConsoleServer } from '../../common/message/console.ts';
import { listOf, startOf, textsOf, wordOf } from '../answers.ts';
import { fetchJson, POST, runOne } from './commands.ts';

export const findServers = (): Promise<readonly ConsoleServer[]> => fetchJson('servers', POST);

export interface Slow {
  readonly server: ConsoleServer;
  readonly id: string;
  /** Milliseconds since 1970, by the clock of that server. */
  readonly at: number;
  readonly tookMs: number;
  readonly words: readonly string[];
  /** Its address and its name. */
  readonly client: readonly string[];
}

/** All that a server keeps. */
const ENTRIES = '128';

export async function slowLogOf(server: ConsoleServer): Promise<readonly Slow[]> {
  const entries = await runOne(['SLOWLOG', 'GET', ENTRIES], { server: server.address });
  return listOf(entries).map((entry) => {
    const [id, seconds, micros, words, ...client] = listOf(entry);
    return {
      server,
      id: wordOf(id),
      at: Number(wordOf(seconds)) * 1_000,
      tookMs: Number(wordOf(micros)) / 1_000,
      words: textsOf(words).map(startOf),
      client: client.map(wordOf),
    };
  });
}
