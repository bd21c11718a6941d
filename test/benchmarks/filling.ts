/** Writes the data that a benchmark reads. */
import { askOnce, step, type Target } from './application-clients.ts';
import { ownersOf } from './closed-load.ts';

const AT_ONCE = 2_000;
const SUCCESS = /^[+:]/;

/** Sends each command once. If the target has several masters, a command goes to that of its first key. */
export async function fill(
  at: Target & { readonly masterPorts?: readonly number[] },
  commands: readonly (readonly string[])[],
): Promise<void> {
  const portOf = at.masterPorts === undefined ? () => at.port : await ownersOf(at.port);
  for (const port of at.masterPorts ?? [at.port]) {
    const steps = commands.filter(([, key]) => portOf(key) === port).map((args) => step(SUCCESS, ...args));
    for (let first = 0; first < steps.length; first += AT_ONCE)
      await askOnce({ ...at, port }, steps.slice(first, first + AT_ONCE));
  }
}
