/**
 * The pages, and the part of one, that are printed from tables in the source: so none can say something else than the code.
 *
 *   npm run docs        writes them; `tidy.test.ts` fails while one differs
 */
import { readFileSync, writeFileSync } from 'node:fs';

import { faults } from '../../src/common/fault.ts';
import { compatibilityPage } from './compatibility.ts';
import { configPage } from './config-docs.ts';

interface Page {
  readonly path: string;
  readonly text: () => string;
}

const GUARANTEES = 'docs/guarantees.md';

export const pages: readonly Page[] = [
  { path: 'docs/commands.md', text: compatibilityPage },
  { path: 'docs/settings.md', text: configPage },
  { path: GUARANTEES, text: () => withErrors(readFileSync(GUARANTEES, 'utf8')) },
];

const FROM = '<!-- errors: npm run docs writes this table -->\n';
const TO = '<!-- end -->\n';

/** This page, with the table of errors between its two lines. */
function withErrors(page: string): string {
  const from = page.indexOf(FROM);
  const to = page.indexOf(TO, from);
  if (from < 0 || to < 0)
    throw new Error(`${GUARANTEES} needs these two lines, in this order:\n${FROM}${TO}`);
  return `${page.slice(0, from)}${FROM}\n${errorsTable()}\n${page.slice(to)}`;
}

function errorsTable(): string {
  const rows = Object.entries(faults).map(
    ([code, { definite, advice, text }]) =>
      `| \`${code}\` | ${definite ? 'yes' : 'no'} | ${advice} | ${text} |\n`,
  );
  return ['| code | definite | advice | meaning |\n', '| --- | --- | --- | --- |\n', ...rows].join('');
}

if (process.argv[1] === import.meta.filename) {
  for (const { path, text } of pages) {
    writeFileSync(path, text());
    process.stdout.write(`${path}\n`);
  }
}
