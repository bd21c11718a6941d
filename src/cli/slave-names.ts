/**
 * Resolves a slave's id or address, as typed by an operator, to its id. Addresses are accepted because `status` shows
 * them instead of ids when the cluster acts as a single Redis.
 */
import { RefusedError } from '../client/errors.ts';
import type { Context } from './commands/command.ts';
import { plainArg } from './value-escaping.ts';

export const SLAVE_NAME = {
  type: 'string',
  demandOption: true,
  describe: "the slave's id, or its HOST:PORT for clients",
} as const;

/** An address that matches no slave, or several, is returned unchanged, and the server then rejects it. */
export async function slaveNamed(word: string, { cluster, call }: Context): Promise<string> {
  const name = plainArg(word);
  // Without a colon, the name is not an address, so it is taken as an id.
  if (!name.includes(':')) return name;
  const { slaves, machines } = await cluster.status(call);
  const [slave, ...others] = slaves.filter(({ address }) => address === name);
  if (slave === undefined && machines.some(({ address }) => address === name))
    throw new RefusedError(
      'ERR',
      `${name} is forgotten already, or has not joined. It is listed because it is in --servers`,
    );
  return slave !== undefined && others.length === 0 ? slave.id : name;
}
