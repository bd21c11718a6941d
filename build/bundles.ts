/**
 * Builds all that is bundled: the programs and the library (`programs.ts`), and in dist/dashboard the pages of the
 * dashboard and of the laboratory.
 *
 *     ring.js, style.css   the dashboard
 *     charts.js            what draws its charts, loaded on demand
 *     data.js              its data browser, loaded on demand
 *     tree.js, tree.css    its tree of a JSON document, which is loaded when a document is opened
 *     reports.js           its pages Clients, Search and Slow log, loaded on demand
 *     lab.js, lab.css      the laboratory's page
 *     world.js             its worker: the simulator (`world.ts`)
 *
 * The laboratory also works as a static page, without a server of ours: copy lab.html, lab.js, world.js and lab.css.
 */
import { createHash } from 'node:crypto';
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { build, type Plugin } from 'esbuild';

import { licensesOf } from './licenses.ts';
import { buildPrograms } from './programs.ts';
import { forBrowsers, worldOptions } from './world.ts';

const TARGET = 'dist/dashboard';

/** Leaves what is loaded on demand out of the bundle that imports it. An entry is named for the folder of its `io`. */
const entriesApart: Plugin = {
  name: 'entries-apart',
  setup: (bundler) =>
    bundler.onResolve({ filter: /\/io\/entry\.tsx$/ }, ({ kind, path, resolveDir }) =>
      kind === 'dynamic-import'
        ? { path: `./${basename(join(resolveDir, path, '../..'))}.js`, external: true }
        : undefined,
    ),
};

await mkdir(TARGET, { recursive: true });
const [programs, worker] = await Promise.all([buildPrograms('dist'), build(worldOptions(TARGET))]);
const world = await readFile(`${TARGET}/world.js`);
for (const name of ['index.html', 'lab.html'])
  await copyFile(`src/dashboard/page/${name}`, `${TARGET}/${name}`);
const pages = await build({
  ...forBrowsers,
  outdir: TARGET,
  entryPoints: [
    { out: 'ring', in: 'src/dashboard/io/main.tsx' },
    { out: 'charts', in: 'src/dashboard/charts/io/entry.tsx' },
    { out: 'data', in: 'src/dashboard/data/io/entry.tsx' },
    { out: 'tree', in: 'src/dashboard/data/tree/io/entry.tsx' },
    { out: 'reports', in: 'src/dashboard/reports/io/entry.tsx' },
    { out: 'lab', in: 'src/dashboard/lab/io/main.tsx' },
    ...['style', 'tree', 'lab'].map((name) => ({ out: name, in: `src/dashboard/page/${name}.css` })),
  ],
  plugins: [entriesApart],
  // Links to a run are valid for one build of the world.
  define: { BUILD: JSON.stringify(createHash('sha256').update(world).digest('hex').slice(0, 8)) },
});
// The minifier works on each module apart. A second pass over the whole first page shortens it further.
const ring = `${TARGET}/ring.js`;
await build({
  ...forBrowsers,
  bundle: false,
  treeShaking: true,
  entryPoints: [ring],
  outfile: ring,
  allowOverwrite: true,
});
await writeFile('dist/THIRD-PARTY-LICENSES.txt', licensesOf([...programs, worker, pages]));
