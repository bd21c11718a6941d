/** Collects the licences of the packages that are bundled, which must be distributed with their code. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type { BuildResult } from 'esbuild';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
  readonly author?: string | { readonly name: string };
}

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;

function noticeOf(folder: string): string {
  const textOf = (file: string): string => readFileSync(join(folder, file), 'utf8').trim();
  const { name, version, license, author } = JSON.parse(textOf('package.json')) as Manifest; // npm defines these fields.
  if (license === undefined) throw new Error(`${name} is bundled, but names no licence`);
  const by = typeof author === 'object' ? author.name : author;
  const files = readdirSync(folder).filter((file) => /licen[cs]e|notice|copying/i.test(file));
  return [`${name} ${version} (${license})${by ? `, by ${by}` : ''}`, ...files.map(textOf)].join('\n\n');
}

/** The builds must have run with `metafile`. */
export function licensesOf(builds: readonly BuildResult[]): string {
  const inputs = builds.flatMap(({ metafile }) => Object.keys(metafile?.inputs ?? {}));
  const folders = new Set(inputs.flatMap((file) => PACKAGE_FOLDER.exec(file)?.[0] ?? []));
  const notices = [...folders].sort().map(noticeOf);
  return `${["Piazza's bundles contain these packages.", ...notices].join(`\n\n${'='.repeat(80)}\n`)}\n`;
}
