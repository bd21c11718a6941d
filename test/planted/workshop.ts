/**
 * Private copies of the product, each bundled with the program that tries it, in a folder that is thrown away.
 *
 * Only types are taken out, nothing is checked: that the product compiles, others have seen.
 */
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, resolve } from 'node:path';

import { build, type Plugin } from 'esbuild';

import { textOf } from '../support/source-tree.ts';
import { type Bug, planted } from './bug.ts';

export class Workshop {
  readonly #folder = mkdtempSync(join(tmpdir(), 'piazza-planted-'));
  readonly #sound = new Map<string, Promise<string>>();
  #count = 0;

  constructor() {
    symlinkSync(resolve('node_modules'), join(this.#folder, 'node_modules'));
  }

  /** The path of a program as it is. */
  sound(program: string): Promise<string> {
    const path = this.#sound.get(program) ?? this.bundle(program, { edits: [] });
    this.#sound.set(program, path);
    return path;
  }

  /** Returns the path of a program with the bug in it. */
  async bundle(program: string, bug: Pick<Bug, 'edits'>): Promise<string> {
    const outfile = join(this.#folder, `${(this.#count += 1)}.mjs`);
    await build({
      entryPoints: [program],
      outfile,
      plugins: [plantedIn(bug)],
      bundle: true,
      platform: 'node',
      format: 'esm',
      packages: 'external',
      logLevel: 'error',
    });
    return outfile;
  }

  close(): void {
    rmSync(this.#folder, { recursive: true });
  }
}

/** Makes a bundler read the sources with this bug in them. */
export const plantedIn = (bug: Pick<Bug, 'edits'>): Plugin => ({
  name: 'planted',
  setup(bundler) {
    const texts = planted(bug, textOf);
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const contents = texts.get(relative('', path));
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    });
  },
});
