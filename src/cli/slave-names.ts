/** Finds the slave that an operator means. For one Redis, the status shows addresses in place of ids. */
import { RefusedError } from '../client/errors.ts';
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
  const { slaves, machines = [] } = await cluster.status(call);
  const [slave, ...others] = slaves.filter(({ address }) => address === name);
  if (slave === undefined && machines.some(({ address }) => address === name))
    throw new RefusedError(
      'ERR',
      `${name} is forgotten already, or has not joined. It is listed because it is in --servers`,
    );
  return slave !== undefined && others.length === 0 ? slave.id : name;
}
