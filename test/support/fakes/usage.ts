/** What a process may report of itself. */
import type { Usage } from '../../../src/common/message/usage.ts';

export const USAGE: Usage = {
  memoryBytes: 1e8,
  memoryLimitBytes: 8e9,
  uptimeMs: 60_000,
  guards: { isExposed: false, needsLogin: false, isProtected: true },
  clients: 2,
  commands: 9,
  clientCommands: 9,
  errors: [{ name: 'ERR', count: 4 }],
  unknownCommands: [{ name: 'json.get', count: 3 }],
  disk: { totalBytes: 4e12, freeBytes: 3e12 },
};
