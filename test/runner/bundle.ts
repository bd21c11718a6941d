/** Bundles test files with the sources that they import. A bundle loads and runs much faster than sources under `tsx`. */
import { symlinkSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { build, type Plugin, transform } from 'esbuild';

import { filesBelow, textOf } from '../support/source-tree.ts';

/** Only these files pass through the plugin, since esbuild reads the others much faster by itself. */
const usersOfAddress = ['build', 'src', 'test']
  .flatMap((folder) => filesBelow(folder, '.ts'))
  .filter((file) => textOf(file).includes('import.meta'));

/** Modules find fixtures and child programs by their own address, so each keeps that of its source file. */
const sourceAddresses: Plugin = {
  name: 'source-addresses',
  setup(bundler) {
    bundler.onLoad({ filter: new RegExp(`/(${usersOfAddress.join('|')})$`) }, async ({ path }) => {
      const define = {
        'import.meta.url': JSON.stringify(pathToFileURL(path).href),
        'import.meta.filename': JSON.stringify(path),
        'import.meta.dirname': JSON.stringify(dirname(path)),
      };
      const { code } = await transform(textOf(path), {
        define,
        loader: 'ts',
        sourcefile: path,
        sourcemap: 'inline',
      });
      return { contents: code };
    });
  },
};

export const bundlePathOf = (file: string, folder: string): string =>
  join(folder, file.replace(/\.ts$/, '.mjs'));

/** A module that several of the files import exists only once. */
export async function bundle(files: readonly string[], folder: string): Promise<void> {
  symlinkSync(resolve('node_modules'), join(folder, 'node_modules'));
  await build({
    entryPoints: [...files],
    outbase: '.',
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    plugins: [sourceAddresses],
    bundle: true,
    splitting: true,
    platform: 'node',
    target: 'node20',
    format: 'esm',
    packages: 'external',
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'silent',
  });
}
