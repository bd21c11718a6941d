/** Finds the slave that an operator means. For one Redis, the status shows addresses in place of ids. */
import type { Context } from './commands/command.ts';
import { plainWord } from './shield.ts';

export const SLAVE_NAME = {
  type: 'string',
  demandOption: true,
  describe: "the slave's id, or its HOST:PORT for clients",
} as const;

/** A name that fits no slave, or several, stays as it is, and the server refuses it. */
export async function slaveNamed(word: string, { cluster, call }: Context): Promise<string> {
  const name = plainWord(word);
  // No id has a colon.
  if (!name.includes(':')) return name;
  const [slave, ...others] = (await cluster.status(call)).slaves.filter(({ address }) => address === name);
  return slave !== undefined && others.length === 0 ? slave.id : name;
}
