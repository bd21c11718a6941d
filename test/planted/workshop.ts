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

const ROOT = resolve(import.meta.dirname, '../..');

export class Workshop {
  readonly #folder = mkdtempSync(join(tmpdir(), 'piazza-planted-'));
  #count = 0;

  constructor() {
    symlinkSync(join(ROOT, 'node_modules'), join(this.#folder, 'node_modules'));
  }

  /** Returns the path of a program with the bug in it, or without any. */
  async bundle(program: string, bug: Pick<Bug, 'edits'> = { edits: [] }): Promise<string> {
    const outfile = join(this.#folder, `${(this.#count += 1)}.mjs`);
    await build({
      ...{ entryPoints: [join(ROOT, program)], outfile, plugins: [reading(planted(bug, textOf))] },
      ...{ bundle: true, platform: 'node', format: 'esm', packages: 'external', logLevel: 'error' },
    });
    return outfile;
  }

  close(): void {
    rmSync(this.#folder, { recursive: true });
  }
}

/** Takes these texts in the place of their files. */
const reading = (texts: ReadonlyMap<string, string>): Plugin => ({
  name: 'planted',
  setup(bundler) {
    bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const contents = texts.get(relative(ROOT, path));
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    });
  },
});
