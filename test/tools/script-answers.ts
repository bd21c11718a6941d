/**
 * Asks a real Valkey 9.1 for the replies to many short scripts, with which those of `src/redis/lua` are compared.
 *
 *   npm run facts -- answers       runs every script in the file, and writes the replies beside them
 *
 * To add a script, write it into the file with any reply. It must not leave anything behind, and its reply must not
 * depend on the order of a table's fields.
 */
import { readFileSync, writeFileSync } from 'node:fs';

import { sha1 } from '../../src/common/util/sha1.ts';
import { ARGS, KEYS } from '../redis/lua/scene.ts';
import { connected, startValkey } from '../support/processes/real-redis.ts';
import { RedisConnection } from '../support/clients/redis-connection.ts';

export const ANSWERS_FILE = 'test/redis/lua/answers.json';

const command = (...words: readonly string[]): readonly Buffer[] =>
  words.map((word) => Buffer.from(word, 'latin1'));

/** Errors of Piazza name the script, as those of Redis do, and call the server Redis. */
const asRedisNames = (text: string, reply: string): string =>
  reply
    .replace(/^(-.* script: )on /, (_, head: string) => `${head}${sha1(Buffer.from(text, 'latin1'))}, on `)
    .replace(/^-ERR This Valkey command/, '-ERR This Redis command');

/** What Valkey answers, each script on an empty server. */
export async function repliesOf(texts: readonly string[]): Promise<readonly string[]> {
  const redis = await startValkey();
  const connection = new RedisConnection(await connected(redis.port));
  try {
    const replies = await connection.ask(
      texts.flatMap((text) => [command('FLUSHALL'), command('EVAL', text, '1', ...KEYS, ...ARGS)]),
    );
    return texts.map((text, at) => asRedisNames(text, replies[2 * at + 1]?.toString('latin1') ?? ''));
  } finally {
    connection.close();
    redis.stop();
  }
}

if (process.argv[1] === import.meta.filename) {
  const texts = Object.keys(JSON.parse(readFileSync(ANSWERS_FILE, 'utf8')));
  const replies = await repliesOf(texts);
  const table = Object.fromEntries(texts.map((text, at) => [text, replies[at]]));
  writeFileSync(ANSWERS_FILE, `${JSON.stringify(table, undefined, 2)}\n`);
  process.stdout.write(`${ANSWERS_FILE}\n`);
}
