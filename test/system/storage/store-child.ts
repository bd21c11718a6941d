/**
 * A process with a store, for tests that kill it or spoil its disk.
 *
 *      store-child.ts DIR fsync|direct|os hold        puts held=yes, says "ready", waits
 *      store-child.ts DIR fsync|direct|os count       commits 0, 1, 2, …; prints each number when it is done
 *      store-child.ts DIR fsync|direct|os trickle     the same with pauses, so that it outlasts many flushes of `os`
 *      store-child.ts DIR fsync|direct|os time         prints the shortest of some commits, in milliseconds
 *      store-child.ts DIR fsync|direct|os hang        commits while a flush never ends, and says "done"
 *
 * A failure of the store is printed as a line that begins with "failed", and reads are tried after it.
 */
import fs, { writeSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

import { openDiskStore, type DiskStore } from '../../../src/storage/io/disk-store.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';

const [dir = '', durability = 'os', what = 'hold'] = process.argv.slice(2);

/** A test stops the counting long before; if it cannot, the disk shall not be filled. */
const COUNT_MAX = 30_000;

// Written before the next commit is made, so that what was said is not in a buffer when the kill comes.
const say = (line: string): void => {
  const bytes = Buffer.from(`${line}\n`);
  for (let at = 0; at < bytes.length;) at += writeSome(bytes.subarray(at));
};

function writeSome(bytes: Buffer): number {
  try {
    return writeSync(1, bytes);
  } catch (error) {
    // The pipe is full: the reader is slower. Any other trouble is an end.
    if (error instanceof Error && 'code' in error && error.code === 'EAGAIN') return 0;
    throw error;
  }
}

const put = (key: string, value: Buffer | string): Change => ({
  kind: 'put',
  key: Buffer.from(key),
  value: Buffer.from(value),
});

const store: DiskStore = openDiskStore({
  dir,
  durability: durability === 'os' ? 'os' : 'fsync',
  isDirect: durability === 'direct',
  onFailure: (error) => {
    // A line for the operator that names no reason is no help.
    say(error.message.includes('commitError') ? 'failed without a reason' : `failed ${error.name}`);
    try {
      store.get(Buffer.from('held'));
    } catch (later) {
      say(`read ${later instanceof Error ? later.name : ''}`);
    }
    setTimeout(() => process.exit(3), 300);
  },
});

const commit = (...changes: readonly Change[]): Promise<void> =>
  new Promise((resolve) => {
    store.commit(changes, resolve);
  });

async function count(isSlow: boolean): Promise<void> {
  for (let number = 0; number < COUNT_MAX; number += 1) {
    await commit(put(`n${number}`, Buffer.alloc(3_000, number % 256)), put('last', String(number)));
    say(String(number));
    if (isSlow) await new Promise((resolve) => setTimeout(resolve, 2));
  }
}

const actions: Record<string, () => Promise<void>> = {
  hold: async () => {
    await commit(put('held', 'yes'));
    say('ready');
  },
  count: () => count(false),
  trickle: () => count(true),
  hang: async () => {
    let isHanging = false;
    Object.assign(fs, { fdatasync: () => (isHanging = true), fdatasyncSync: () => say('waited') });
    syncBuiltinESMExports();
    while (!isHanging) await commit(put('a', 'before'));
    for (let round = 0; round < 5; round += 1) await commit(put('a', 'meanwhile'));
    say('done');
    process.exit(0);
  },
  time: async () => {
    await commit(put('warm', 'up'));
    // Until the tree takes it over, which happens a quarter of a second after.
    await new Promise((resolve) => setTimeout(resolve, 300));
    const times: number[] = [];
    for (let round = 0; round < 5; round += 1) {
      const start = performance.now();
      await commit(put('a', Buffer.alloc(3_000, 'a')));
      times.push(performance.now() - start);
    }
    say(`${Math.min(...times)}`);
    process.exit(0);
  },
};

await actions[what]?.();
// Whoever started this kills it; if not, it does not stay for ever.
setTimeout(() => undefined, 30_000);
