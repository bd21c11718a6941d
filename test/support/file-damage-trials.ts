/** Runs many trials of `file-damage.ts` by hand. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { say } from '../../src/common/io/process.ts';
import { makeOriginal, tryDamage, trySoundFiles } from './file-damage.ts';

const TRANSACTIONS = 300;

const [kind, first = '1', count = '100'] = process.argv.slice(2);
const place = mkdtempSync(join(tmpdir(), 'piazza-damage-'));
const original = await makeOriginal(join(place, 'original'));
let failed = 0;
for (let seed = Number(first); seed < Number(first) + Number(count); seed += 1) {
  const dir = join(place, 'sound');
  const complaint = await (kind === 'sound'
    ? trySoundFiles(dir, seed, TRANSACTIONS)
    : tryDamage(original, seed));
  rmSync(dir, { recursive: true, force: true });
  if (complaint === undefined) continue;
  failed += 1;
  say(`seed ${seed}: ${complaint}`);
}
rmSync(place, { recursive: true });
say(`${failed} of ${count} trials failed`);
process.exit(Math.min(1, failed));
