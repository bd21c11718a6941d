/**
 * A slave that does not wait for its disk (`--durability os`) must know that its machine has lost its power: the kernel then has a
 * new boot id. Here all slaves have one kernel, so each gets a boot id of its own, which changes when its disk has lost its power.
 */
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { toolOutput } from '../support/processes/tools.ts';

const fileOf = (dir: string, id: string): string => join(dir, `${id}.boot`);

/** The mounts of a server follow those of the room: disks come back after their power was lost. */
export const shareMounts = async (): Promise<void> => {
  await toolOutput('mount', ['--make-rshared', '/']);
};

export const newBoot = (dir: string, id: string): void => writeFileSync(fileOf(dir, id), `${randomUUID()}\n`);

const MOUNT = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';

/** The arguments before a command that runs on a machine with this boot. */
export function bootedAs(dir: string, id: string): readonly string[] {
  newBoot(dir, id);
  return ['unshare', '--mount', '--propagation', 'slave', 'sh', '-c', MOUNT, fileOf(dir, id)];
}
