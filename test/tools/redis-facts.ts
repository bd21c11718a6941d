/**
 * Writes what a real Redis says about all its commands into the source, a line each.
 *
 *   npm run facts       starts one and writes the file; `redis-oracle.test.ts` fails while it says something else
 */
import { writeFileSync } from 'node:fs';

import { Redis } from 'ioredis';

import { HOST } from '../support/processes/cluster-processes.ts';
import { startRedis } from '../support/processes/real-redis.ts';

export const FACTS_FILE = 'src/redis/commands/redis-facts.ts';

const HEAD = `/**
 * All commands of Redis 7.0, as it describes them itself. \`npm run facts\` writes this file, and \`facts.ts\` reads it.
 */
export const redisFacts = \`
`;

/** Maps come as lists: a name, its value, the next name … */
const entriesOf = (list) => list.flatMap((name, at) => (at % 2 === 0 ? [[name, list[at + 1]]] : []));

const recordOf = (list) => Object.fromEntries(entriesOf(list));

/** The text of the file, from a Redis that is started for it. */
export async function factsFile(): Promise<string> {
  const server = await startRedis();
  const redis = new Redis({ port: server.port, host: HOST });
  try {
    const version = /redis_version:(\S+)/.exec(await redis.info('server'))?.[1] ?? '';
    if (!version.startsWith('7.0.')) throw new Error(`this needs Redis 7.0, and here is ${version}`);
    const docs = docsIn(await redis.call('COMMAND', 'DOCS'));
    const lines = linesOf(await redis.call('COMMAND'), docs).sort();
    return `${HEAD}${lines.join('\n')}\n\`;\n`;
  } finally {
    redis.disconnect();
    server.stop();
  }
}

const docsIn = (answer) =>
  new Map(
    entriesOf(answer).flatMap(([name, list]) => {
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

/** `facts.ts` says what it means. */
function searchText(specification) {
  const { flags, begin_search: begin, find_keys: find } = recordOf(specification);
  const { index = 0, keyword, startfrom } = recordOf(recordOf(begin)['spec']);
  const { lastkey = '#', keystep, limit = 0 } = recordOf(recordOf(find)['spec']);
  const from = keyword === undefined ? `${index}` : `${keyword}@${startfrom}`;
  const range = index === 0 && keyword === undefined ? from : [from, lastkey, keystep, limit].join(':');
  return `${range.replace(/(:0)?(:1)?:0$/, '')}=${flags.join(',')}`;
}

if (process.argv[1] === import.meta.filename) {
  writeFileSync(FACTS_FILE, await factsFile());
  process.stdout.write(`${FACTS_FILE}\n`);
}
