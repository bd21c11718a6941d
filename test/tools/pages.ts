/**
 * The pages, and the parts of pages, that are printed from tables in the source: so none can say something else than the code.
 *
 *   npm run docs        writes them; `tidy.test.ts` fails while one differs
 */
import { readFileSync, writeFileSync } from 'node:fs';

import { faults } from '../../src/common/fault.ts';
import { isForClients, piazzaSubcommands, usageOf } from '../../src/redis/resp/piazza/subcommands.ts';
import { commandRows, differenceRows } from './compatibility.ts';
import { configPage, lifetimeRows } from './config-docs.ts';
import {
  commandLimits,
  crossPartitionLimits,
  replyLimits,
  scriptLimits,
  valueLimits,
} from './limits/commands.ts';
import { jsonLimits, otherTypeLimits } from './limits/datatypes.ts';
import { indexLimits, queryLimits } from './limits/search.ts';
import { clusterRows, connectionLimits, memoryLimits } from './limits/servers.ts';
import { limitRows } from './limits/table.ts';

interface Page {
  readonly path: string;
  readonly text: () => string;
}

/** The rows of a table, its head first. */
type Rows = readonly (readonly string[])[];

const errorRows = (): Rows => [
  ['code', 'definite', 'advice', 'meaning'],
  ...Object.entries(faults).map(([code, { definite, advice, text }]) => [
    `\`${code}\``,
    definite ? 'yes' : 'no',
    advice,
    code === 'LIMIT' ? 'the input exceeds a [limit](limits.md)' : text.replace('; nothing was done', ''),
  ]),
  ['`LIMIT temporary:`', 'yes', 'try again later', 'a state that passes is in the way'],
];

const piazzaRows = (): Rows => [
  ['`PIAZZA …`', 'what it does', 'ACL categories'],
  ...piazzaSubcommands
    .filter(isForClients)
    .map((row) => [
      `\`${usageOf(row).replaceAll('|', '\\|')}\``,
      row.summary,
      row.categories?.join(' ') ?? (row.wrapsFrom === undefined ? '' : "the command's"),
    ]),
];

export const pages: readonly Page[] = [
  pageWithTables('docs/commands.md', {
    commands: commandRows,
    differences: differenceRows,
    piazza: piazzaRows,
  }),
  { path: 'docs/settings.md', text: configPage },
  pageWithTables('docs/configuration.md', { lifetimes: lifetimeRows }),
  pageWithTables('docs/guarantees.md', { errors: errorRows }),
  pageWithTables('docs/limits.md', {
    values: () => limitRows(valueLimits),
    commands: () => limitRows(commandLimits),
    replies: () => limitRows(replyLimits),
    scripts: () => limitRows(scriptLimits),
    partitions: () => limitRows(crossPartitionLimits),
    json: () => limitRows(jsonLimits),
    types: () => limitRows(otherTypeLimits),
    indexes: () => limitRows(indexLimits),
    queries: () => limitRows(queryLimits),
    connections: () => limitRows(connectionLimits),
    memory: () => limitRows(memoryLimits),
    cluster: clusterRows,
  }),
];

/** A page that is written by hand, but for these tables. Each stands between two comments, the first of which names it. */
function pageWithTables(path: string, tables: Readonly<Record<string, () => Rows>>): Page {
  const withTable = (page: string, [name, rows]: [string, () => Rows]): string => {
    const [opening, closing] = [`<!-- ${name}: npm run docs writes this table -->\n`, '<!-- end -->\n'];
    const from = page.indexOf(opening);
    const to = page.indexOf(closing, from);
    if (from < 0 || to < 0)
      throw new Error(`${path} needs these two lines, in this order:\n${opening}${closing}`);
    return `${page.slice(0, from)}${opening}\n${tableOf(rows())}\n${page.slice(to)}`;
  };
  return { path, text: () => Object.entries(tables).reduce(withTable, readFileSync(path, 'utf8')) };
}

function tableOf([head = [], ...body]: Rows): string {
  return [head, head.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

if (process.argv[1] === import.meta.filename) {
  for (const { path, text } of pages) {
    writeFileSync(path, text());
    process.stdout.write(`${path}\n`);
  }
}
