/** The shares of memory that the source computes in place, without a name. `limits.test.ts` compares them with it. */
export const SHARES = {
  users: { divisor: 4, file: 'src/redis/acl/users-memory.ts', of: 'shareOfMemory()' },
  cursors: { divisor: 2, file: 'src/redis/search/commands/search-state.ts', of: 'this.pool.bytesMax' },
  indexes: { divisor: 4, file: 'src/slave/io/store/read-store.ts', of: 'limit.bytes' },
} as const;
