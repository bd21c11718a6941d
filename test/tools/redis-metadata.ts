/**
 * Writes what a real Valkey says about all its commands into the source, a line each, and what a Redis says about a few more.
 *
 *   npm run facts       starts both and writes the file; `redis-oracle.test.ts` fails while they say something else
 */
import { writeFileSync } from 'node:fs';

import { Redis } from 'ioredis';

import { ONLY_IN_REDIS } from '../support/only-in-redis.ts';
import { HOST } from '../support/processes/cluster-processes.ts';
import { type LaterServer, redis8, startServer, valkey9 } from '../support/processes/real-redis.ts';

export const METADATA_FILE = 'src/redis/commands/redis-metadata.ts';

const HEAD = `/**
 * All commands of Valkey 9.1, and a few of Redis 8.8, as they describe them. \`npm run facts\` writes this file, and
 * \`command-metadata.ts\` reads it.
 */
/* eslint-disable max-lines -- A line for each command. */
export const redisMetadata = \`
`;

/** Maps come as lists: a name, its value, the next name … */
const entriesOf = (list) => list.flatMap((name, at) => (at % 2 === 0 ? [[name, list[at + 1]]] : []));

const recordOf = (list) => Object.fromEntries(entriesOf(list));

/** The text of the file, from servers that are started for it. */
export async function metadataFile(): Promise<string> {
  const [valkey, redis] = await Promise.all([linesFrom(valkey9(), '9.1'), linesFrom(redis8(), '8.8')]);
  const lines = [...valkey, ...redis.filter((line) => ONLY_IN_REDIS.has(line.slice(0, line.indexOf(' '))))];
  return `${HEAD}${lines.sort().join('\n')}\n\`;\n`;
}

async function linesFrom({ name, program }: LaterServer, release: string): Promise<string[]> {
  if (program === undefined) throw new Error(`this needs ${name}: see CONTRIBUTING.md`);
  const server = await startServer(program);
  const redis = new Redis({ port: server.port, host: HOST });
  try {
    if (!(await redis.info('server')).includes(`_version:${release}.`))
      throw new Error(`this needs release ${release} of ${name}`);
    return linesOf(await redis.call('COMMAND'), docsIn(await redis.call('COMMAND', 'DOCS')));
  } finally {
    redis.disconnect();
    server.stop();
  }
}

const docsIn = (reply) =>
  new Map(
    entriesOf(reply).flatMap(([name, list]) => {
      const told = recordOf(list);
      return [[name, told], ...docsIn(told['subcommands'] ?? [])];
    }),
  );

/** The commands with their subcommands. The first key, the last and the step follow from the key specifications. */
const linesOf = (commands, docs) =>
  commands.flatMap(([name, arity, flags, , , , categories, tips, keys, subcommands]) => {
    const { group, since } = docs.get(name);
    const words = [...flags, ...categories, ...keys.map(searchText), ...tips.map((tip) => `~${tip}`)];
    return [[name, arity, group, since, ...words].join(' '), ...linesOf(subcommands, docs)];
  });

/** `command-metadata.ts` says what it means. */
function searchText(specification) {
  const { flags, begin_search: begin, find_keys: find } = recordOf(specification);
  const { index = 0, keyword, startfrom } = recordOf(recordOf(begin)['spec']);
  const { lastkey = '#', keystep, limit = 0 } = recordOf(recordOf(find)['spec']);
  const from = keyword === undefined ? `${index}` : `${keyword}@${startfrom}`;
  const range = index === 0 && keyword === undefined ? from : [from, lastkey, keystep, limit].join(':');
  return `${range.replace(/(:0)?(:1)?:0$/, '')}=${flags.join(',')}`;
}

if (process.argv[1] === import.meta.filename) {
  writeFileSync(METADATA_FILE, await metadataFile());
  process.stdout.write(`${METADATA_FILE}\n`);
}
