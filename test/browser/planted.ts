/** The laboratory with a bug that was planted on purpose. */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';

import { build } from 'esbuild';

import { worldOptions } from '../../build/world.ts';
import type { Bound } from '../../src/common/io/ports.ts';
import { bugs } from '../planted/bugs.ts';
import { plantedIn } from '../planted/workshop.ts';
import { serveFolder } from '../support/folder-server.ts';

/** Where `npm run build` puts the pages. */
export const PAGES = 'dist/dashboard';

/** Without this rule, this world breaks an invariant within nine simulated seconds. */
export const BUG = 'shrinks-without-waiting';
export const BREAKING = 'seed=14&replication=successor&servers=1&slaves=4&partitions=8&kinds=pause,cut-off';

/** Builds its world into this folder, and serves it from there with the usual page. */
export async function serveWorldWith(name: string, folder: string): Promise<Bound> {
  const bug = bugs.find((one) => one.name === name);
  if (bug === undefined) throw new Error(`there is no bug ${name}`);
  await build(worldOptions(folder, [plantedIn(bug)]));
  for (const file of ['lab.html', 'lab.js', 'lab.css']) copyFileSync(join(PAGES, file), join(folder, file));
  return serveFolder(folder);
}
