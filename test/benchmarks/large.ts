/**
 * A large store, and one of a tenth of its size.
 *
 *   npm run bench -- large [--keys 20000000] [--bytes 250] [--only cold|away|backup] [--seconds 3] [--away-seconds 300]
 *
 *     cold   one `piazza-server`, out of the page cache, on a disk that takes a millisecond for a read (`slow-disk.ts`)
 *     away   three of them on the usual disk, under writes, of which one is away for a while
 *     backup the same with a backup, which yields to the writes
 */
import { parseArgs } from 'node:util';

import { measureAway } from './large-away.ts';
import { measureCold } from './large-cold.ts';
import { LargeStore } from './large-store.ts';

const { values } = parseArgs({
  options: {
    keys: { type: 'string', multiple: true, default: ['2000000', '20000000'] },
    bytes: { type: 'string', default: '250' },
    only: { type: 'string', multiple: true, default: ['cold', 'away', 'backup'] },
    seconds: { type: 'string', default: '3' },
    'away-seconds': { type: 'string', default: '300' },
  },
});

const say = (text: string): void => void process.stdout.write(`${text}\n\n`);

for (const keys of values.keys) {
  const store = new LargeStore(Number(keys), Number(values.bytes));
  say(`## ${keys} keys`);
  if (values.only.includes('cold')) await measureCold(store, Number(values.seconds), say);
  const awaySeconds = values.only.includes('away') ? Number(values['away-seconds']) : undefined;
  const backsUp = values.only.includes('backup');
  if (awaySeconds !== undefined || backsUp) await measureAway(store, { awaySeconds, backsUp }, say);
}
