/** The clients of several machines without one of their rules. */
import type { Bug } from '../bug.ts';

const test = 'test/redis/frontend/client/other-clients.test.ts';

export const clients: readonly Bug[] = [
  {
    name: 'silent-machine-counts-as-done',
    rule: 'M6',
    leavesOut:
      'CLIENT KILL succeeds, and the revoked user goes on writing at a machine that has not answered.',
    test,
    edits: [
      { file: 'src/redis/frontend/client/client-questions.ts', find: 'silent.length > 0', replace: 'false' },
    ],
  },
  {
    name: 'returning-machine-pauses-again',
    rule: 'M6',
    leavesOut: 'A machine that has missed CLIENT UNPAUSE stops the writes of all others.',
    test,
    edits: [
      {
        file: 'src/redis/frontend/client/shared-pause.ts',
        find: 'version <= this.#version',
        replace: 'version === this.#version',
      },
    ],
  },
];
