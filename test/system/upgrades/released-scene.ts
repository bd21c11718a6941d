/** The directory into which a test unpacks a fixture, and the servers and clients that it opens. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { Redis } from 'ioredis';

import type { Program } from '../../support/processes/program.ts';

interface ReleasedScene {
  readonly dir: string;
  readonly programs: Program[];
  readonly clients: Redis[];
}

/** Call this in a `describe`. Each of its tests begins with an empty scene. */
export function releasedScene(): ReleasedScene {
  const dir = join(tmpdir(), `piazza-released-${randomUUID()}`);
  const scene: ReleasedScene = { dir, programs: [], clients: [] };
  beforeEach(() => mkdirSync(dir, 0o700));
  afterEach(async () => {
    for (const client of scene.clients.splice(0)) client.disconnect();
    await Promise.all(scene.programs.splice(0).map((program) => program.kill()));
    rmSync(dir, { recursive: true, force: true });
  });
  return scene;
}
