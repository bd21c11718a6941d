/** A program that tests start many times, as a bundle. Under `tsx` each start would take seconds. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { bundle, bundlePathOf } from '../../runner/bundle.ts';

/** Returns the path of the bundle, which is removed when this process ends. */
export async function bundledProgram(file: string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'piazza-program-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  await bundle([file], folder);
  return bundlePathOf(file, folder);
}
