/** The clients that are written in C, compiled when they are needed. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Compiles `NAME.c` of this folder. Returns the program, which is removed when this process ends. */
export function compile(name: string): string {
  const folder = mkdtempSync(join(tmpdir(), `piazza-${name}-`));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  const program = join(folder, name);
  execFileSync('cc', ['-O2', '-o', program, join(import.meta.dirname, `${name}.c`), '-lm']);
  return program;
}
