/** Writes to a server until its disk has no more room. */
import type { Redis } from 'ioredis';

export const FILLING_VALUE = Buffer.alloc(20_000, 'v');
const AT_ONCE = 50;

/** Writes until that is refused. Returns the keys. */
export async function filled(redis: Redis, prefix: string): Promise<readonly string[]> {
  const written: string[] = [];
  for (;;) {
    const names = Array.from({ length: AT_ONCE }, (_, index) => `${prefix}:${written.length + index}`);
    const taken = await Promise.all(names.map((name) => isTaken(redis, name)));
    if (taken.includes(false)) return written;
    written.push(...names);
  }
}

export async function isTaken(redis: Redis, name: string): Promise<boolean> {
  try {
    await redis.set(name, FILLING_VALUE);
    return true;
  } catch (error) {
    if (error instanceof Error && error.message.startsWith('NOSPACE')) return false;
    throw error;
  }
}
