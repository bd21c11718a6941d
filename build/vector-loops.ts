/** Assembles the loops of a vector search from their text, and puts them into a bundle in the place of the plain ones. */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

import type { Plugin } from 'esbuild';
import wabt from 'wabt';

const LOOPS = '../src/redis/search/vectors/loops';

export async function assembleLoops(): Promise<Uint8Array> {
  const text = await readFile(new URL(`${LOOPS}.wat`, import.meta.url), 'utf8');
  const module = (await wabt()).parseWat('loops.wat', text, { simd: true });
  module.validate();
  return module.toBinary({}).buffer;
}

export const vectorLoops: Plugin = {
  name: 'vector-loops',
  setup(build) {
    build.onResolve({ filter: /^\.\/loops\.ts$/ }, ({ resolveDir }) =>
      resolveDir.endsWith('/search/vectors') ? { path: 'loops', namespace: 'wasm' } : undefined,
    );
    build.onLoad({ filter: /^loops$/, namespace: 'wasm' }, async () => ({
      resolveDir: fileURLToPath(new URL('.', import.meta.url)),
      contents: `
        import { lazyLoopsOf } from './wasm-loops.ts';
        export * from '${LOOPS}.ts';
        export const { dotProducts } = lazyLoopsOf(new Uint8Array([${(await assembleLoops()).join()}]));`,
    }));
  },
};
