/**
 * How the simulator is built for the browser.
 *
 * It has the machines of the servers. They need few of Node's modules, and each has a stand-in here.
 */
import { fileURLToPath } from 'node:url';

import type { BuildOptions, Plugin } from 'esbuild';

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const standIns: Plugin = {
  name: 'stand-ins',
  setup(build) {
    build.onResolve({ filter: /^node:zlib$/ }, () => ({ path: here('crc32.ts') }));
    build.onResolve({ filter: /\/sha1\.ts$/ }, () => ({ path: here('sha1.ts') }));
    build.onResolve({ filter: /\/sha256\.ts$/ }, () => ({ path: here('sha256.ts') }));
    build.onResolve({ filter: /\/xxh3\.ts$/ }, () => ({ path: here('xxh3.ts') }));
    build.onResolve({ filter: /\/re2\.ts$/ }, () => ({ path: here('re2.ts') }));
    build.onResolve({ filter: /\/snowball\.ts$/ }, () => ({ path: here('snowball.ts') }));
    build.onResolve({ filter: /\/cbor\.ts$/ }, () => ({ path: here('cbor.ts') }));
    // What the machines import of the rest is never called there.
    build.onResolve({ filter: /^node:/ }, ({ path }) => ({ path, external: true, sideEffects: false }));
  },
};

/** For all pages and workers. */
export const forBrowsers = {
  bundle: true,
  minify: true,
  metafile: true,
  format: 'esm',
  target: ['chrome123', 'firefox120', 'safari17.5'],
  logLevel: 'warning',
} as const satisfies BuildOptions;

/** `plugins` may change the sources. */
export const worldOptions = (outdir: string, plugins: readonly Plugin[] = []): BuildOptions => ({
  ...forBrowsers,
  outdir,
  entryPoints: { world: here('../test/simulation/lab/worker.ts') },
  inject: [here('buffer.ts')],
  plugins: [...plugins, standIns],
});
