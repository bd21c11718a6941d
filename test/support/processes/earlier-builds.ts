/** Earlier releases, built from the repository's history by their own build scripts, and cached outside the tree. */
import { execFile, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, rename, rm, symlink } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';

import { codeOf } from '../../../src/common/util/thrown.ts';

export interface Release {
  readonly commit: string;
}

export const RELEASE_0_5: Release = { commit: 'aa2570f8' };

const CACHE = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'piazza-tests', 'releases');

/** What the built programs need. */
const KEPT = ['dist', 'node_modules', 'package.json'];

const run = promisify(execFile);

/** Skips the tests by name where the history lacks the commit, as in a shallow clone. */
export function describeWithRelease(
  { commit }: Release,
  title: string,
  tests: (this: Mocha.Suite) => void,
): void {
  if (spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`]).status === 0) describe(title, tests);
  else describe.skip(`${title} (the git history lacks commit ${commit})`, tests);
}

/** Resolves with the folder of the release's programs. They run on this checkout's packages. */
export async function buildOf({ commit }: Release): Promise<string> {
  const packages = resolve('node_modules');
  const dir = join(CACHE, `${commit}-${createHash('sha256').update(packages).digest('hex').slice(0, 12)}`);
  if (existsSync(dir)) return join(dir, 'dist');
  await mkdir(CACHE, { recursive: true });
  const scratch = await mkdtemp(`${dir}.building-`);
  try {
    await build(commit, packages, scratch);
    await rename(scratch, dir);
  } catch (error) {
    // The rename fails if another test process has finished the same build first.
    if (codeOf(error) !== 'ENOTEMPTY' || !existsSync(dir)) throw error;
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
  return join(dir, 'dist');
}

async function build(commit: string, packages: string, cwd: string): Promise<void> {
  await run('git', ['archive', '--output', join(cwd, 'sources.tar'), commit]);
  await run('tar', ['-xf', 'sources.tar'], { cwd });
  await symlink(packages, join(cwd, 'node_modules'));
  await run(process.execPath, ['--import', 'tsx', 'build/bundles.ts'], { cwd });
  const sources = (await readdir(cwd)).filter((name) => !KEPT.includes(name));
  await Promise.all(sources.map((name) => rm(join(cwd, name), { recursive: true })));
}

export const PRESENT_BUILD = process.env['TEST_DIST'] ?? 'dist';

/** Programs that start from now on are taken from this folder. */
export function useBuild(dist: string): void {
  process.env['TEST_DIST'] = dist;
}
