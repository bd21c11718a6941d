/**
 * Builds all that is bundled: the programs and the library (`programs.ts`), and in dist/dashboard the pages of the
 * dashboard and of the laboratory.
 *
 *     ring.js     the dashboard                    lab.js      the laboratory's page
 *     style.css   for both                         world.js    its worker: the simulator (`world.ts`)
 *
 * The laboratory also works as a static page, without a server of ours: copy lab.html, lab.js, world.js and style.css.
 */
import { createHash } from 'node:crypto';
import { copyFile, mkdir, readFile } from 'node:fs/promises';

import { build } from 'esbuild';

import { buildPrograms } from './programs.ts';
import { forBrowsers, worldOptions } from './world.ts';

const TARGET = 'dist/dashboard';

await mkdir(TARGET, { recursive: true });
await Promise.all([buildPrograms('dist'), build(worldOptions(TARGET))]);
const world = await readFile(`${TARGET}/world.js`);
await Promise.all([
  ...['index.html', 'lab.html'].map((name) => copyFile(`src/dashboard/page/${name}`, `${TARGET}/${name}`)),
  build({
    ...forBrowsers,
    outdir: TARGET,
    entryPoints: {
      ring: 'src/dashboard/io/main.tsx',
      lab: 'src/dashboard/lab/io/main.tsx',
      style: 'src/dashboard/page/style.css',
    },
    // Links to a run are valid for one build of the world.
    define: { BUILD: JSON.stringify(createHash('sha256').update(world).digest('hex').slice(0, 8)) },
  }),
]);
