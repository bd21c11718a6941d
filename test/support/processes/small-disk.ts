/** A disk of a few MiB, which a test can fill as another program would. Mounting it takes root on Linux. */
import { spawnSync } from 'node:child_process';
import { closeSync, ftruncateSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** What a thin volume says that it has. XFS takes at least 300 MiB. */
const PROMISED_BYTES = 2_048 * 1_048_576;

const run = (command: string, ...args: readonly string[]): boolean => spawnSync(command, args).status === 0;

export class SmallDisk {
  readonly dir: string;
  readonly #fill: string;
  /** What is mounted, the last first. */
  readonly #mounts: readonly string[];

  private constructor(dir: string, fill: string, mounts: readonly string[]) {
    this.dir = dir;
    this.#fill = fill;
    this.#mounts = mounts;
  }

  /** Undefined where it cannot be mounted. */
  static mount(dir: string, mebibytes: number): SmallDisk | undefined {
    if (process.platform !== 'linux') return undefined;
    mkdirSync(dir);
    if (!run('mount', '-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', dir)) return undefined;
    return new SmallDisk(dir, join(dir, 'fill'), [dir]);
  }

  /**
   * A thin volume: it promises more space than it has, and takes it when it is written to. So when it is full, writes
   * succeed, and only a flush fails. What that flush was to write is lost then.
   */
  static mountThin(dir: string, mebibytes: number): SmallDisk | undefined {
    const below = SmallDisk.mount(`${dir}.below`, mebibytes);
    if (below === undefined) return undefined;
    mkdirSync(dir);
    const image = join(below.dir, 'image');
    const file = openSync(image, 'w');
    ftruncateSync(file, PROMISED_BYTES);
    closeSync(file);
    if (run('mkfs.xfs', '-q', image) && run('mount', '-o', 'loop', image, dir))
      return new SmallDisk(dir, below.#fill, [dir, below.dir]);
    below.unmount();
    return undefined;
  }

  /** Takes so much of it, or all that is left. */
  fill(mebibytes?: number): void {
    const count = mebibytes === undefined ? [] : [`count=${mebibytes}`];
    const { status } = spawnSync('dd', ['if=/dev/zero', `of=${this.#fill}`, 'bs=1M', ...count]);
    // Without a count, it ends with an error when nothing is left.
    if (mebibytes !== undefined && status !== 0) throw new Error(`${mebibytes} MiB do not fit`);
  }

  free(): void {
    rmSync(this.#fill, { force: true });
  }

  unmount(): void {
    for (const dir of this.#mounts) spawnSync('umount', ['-l', dir]);
  }
}
