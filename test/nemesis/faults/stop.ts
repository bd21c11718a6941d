/** Machines that are told to stop, whatever else goes on: each must end by itself, with status 0. */
import { type Fault, type Heal, nothing, startAgain, victimsOf, type World } from '../fault.ts';
import type { Server } from '../server.ts';

/** After `--drain-timeout` and 8 s more, a program ends itself. */
const STOP_MS = 15_000;

const stop = (name: string, weight: 'down' | 'all', victims: number): Fault => ({
  shape: { name, weight, victims, lastsMs: [100, 3_000] },
  only: 'piazza-server',
  needs: nothing,
  strike: (world, strike) => stopped(world, victims === 0 ? world.servers : victimsOf(world, strike)),
});

async function stopped({ finding }: World, servers: readonly Server[]): Promise<Heal> {
  await Promise.all(
    servers.map(async (server) => {
      if (server.isUp) server.signal('SIGTERM');
      const end = await server.endWithin(STOP_MS);
      if (end?.status !== 0) finding(`${server.id} did not end with 0 after SIGTERM: ${JSON.stringify(end)}`);
      await server.kill();
    }),
  );
  return () => startAgain(servers);
}

export const stops: readonly Fault[] = [
  stop('stop', 'down', 1),
  stop('stop-two', 'down', 2),
  stop('stop-everything', 'all', 0),
];
