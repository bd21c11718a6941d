/**
 * Builds programs that share their code. Modules that the same programs use form a chunk in dist/shared, so each module is shipped
 * and cached once, and a program loads only the chunks that it imports.
 *
 * esbuild splits only ES modules, and Node 20 has a code cache only for scripts. So each output is converted to CommonJS afterwards.
 */
import { mkdir, readdir, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import { build, type BuildOptions, type BuildResult, transform, type TransformOptions } from 'esbuild';

import { writeCodeCache } from './code-cache.ts';

const SHARED = 'shared';

const CHUNK_IMPORT = /^import (?:(\{[^}]*\}) from )?("\.[./\w]*\/chunk-\w+\.cjs");$/gm;
const CHUNK_EXPORT = /^export \{([^}]*)\};$/m;

/**
 * Makes a chunk copy its imports into variables. esbuild's own conversion would call a getter at each use, also on hot paths. A copy
 * misses later assignments, so no module may export a `let` (test/tidy.test.ts). Lines keep their numbers for the source map.
 */
const withCopiedImports = (text: string): string =>
  text
    .replace(CHUNK_IMPORT, (_, names: string | undefined, path: string) =>
      names === undefined ? `require(${path});` : `var ${names.replaceAll(' as ', ': ')} = require(${path});`,
    )
    .replace(
      CHUNK_EXPORT,
      // Without a prototype, V8 makes the object a hash table. Otherwise it would build a hidden class for each name.
      (_, names: string) =>
        `module.exports = { __proto__: null, ${names.replace(/(\S+) as ([\w$]+)/g, '$2: $1')} };`,
    );

async function writeScript(path: string, text: string, options: TransformOptions): Promise<void> {
  const { code, map } = await transform(withCopiedImports(text), {
    ...options,
    logOverride: { 'commonjs-variable-in-esm': 'silent' },
    sourcemap: 'external',
    sourcesContent: false,
    // Without comments the text is ASCII, of which V8 keeps one byte for each character instead of two.
    minifyWhitespace: true,
    legalComments: 'none',
    lineLimit: 200,
  });
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, `${code}//# sourceMappingURL=${basename(path)}.map\n`);
  await writeFile(`${path}.map`, map);
  writeCodeCache(path);
}

/** A chunk is named by a hash of its text, so a build does not overwrite the chunks of earlier builds. */
async function removeStaleChunks(folder: string, written: readonly string[]): Promise<void> {
  const isStale = (file: string): boolean => !written.some((path) => file.startsWith(basename(path, 'cjs')));
  await Promise.all((await readdir(folder)).filter(isStale).map((file) => rm(join(folder, file))));
}

/** `modules` are the options for bundling the entries as ES modules, and `scripts` those for converting the outputs. */
export async function buildChunks(
  outdir: string,
  modules: BuildOptions,
  scripts: TransformOptions,
): Promise<BuildResult> {
  const result = await build({
    ...modules,
    outdir,
    splitting: true,
    chunkNames: `${SHARED}/chunk-[hash]`,
    outExtension: { '.js': '.cjs' },
    sourcemap: 'inline',
    write: false,
  });
  await Promise.all(result.outputFiles.map(({ path, text }) => writeScript(path, text, scripts)));
  const written = result.outputFiles.map(({ path }) => path);
  await removeStaleChunks(join(outdir, SHARED), written);
  return result;
}
