/**
 * A disk that takes a millisecond for a read, and does many at once: ext4 on a loop device, whose file is served by FUSE
 * (`slow-disk.c`). It needs root, a C compiler and Debian's `libfuse3-dev`.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { until } from '../support/processes/program.ts';

const run = (program: string, ...args: readonly string[]): string =>
  execFileSync(program, args, { encoding: 'utf8' }).trim();

export interface SlowDisk {
  /** It is quick until then. */
  slowDown(): void;
  remove(): Promise<void>;
}

async function serve(dir: string, bytes: number): Promise<{ file: string; server: ChildProcess }> {
  const [program, image, file] = [join(dir, 'slow-disk'), join(dir, 'image'), join(dir, 'file')];
  const source = fileURLToPath(new URL('slow-disk.c', import.meta.url));
  run('cc', '-O1', '-I/usr/include/fuse3', '-o', program, source, '-lfuse3');
  for (const path of [image, file]) writeFileSync(path, '');
  truncateSync(image, bytes);
  run('mkfs.ext4', '-q', '-E', 'lazy_itable_init=0,lazy_journal_init=0', image);
  const threads = 'max_threads=128,max_idle_threads=128';
  const server = spawn(program, [image, file, '-f', '-o', threads], { stdio: 'inherit' });
  await until('served', () => statSync(file).size === bytes);
  return { file, server };
}

export async function mountSlowDisk(at: string, bytes: number): Promise<SlowDisk> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-slow-disk-'));
  const { file, server } = await serve(dir, bytes);
  const device = run('losetup', '--find', '--show', '--direct-io=on', file);
  run('mount', device, at);
  return {
    slowDown: () => void server.kill('SIGUSR1'),
    async remove() {
      server.kill('SIGUSR2');
      run('umount', at);
      run('losetup', '--detach', device);
      server.kill('SIGTERM');
      await once(server, 'exit');
      rmSync(dir, { recursive: true });
    },
  };
}
