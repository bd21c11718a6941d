/**
 * Keys in several databases. In a history such a key has the number of its database in front, so the judge takes it for another
 * key: `@1:k0` is `k0` in database 1.
 */
import { key, type Slot } from '../../src/common/ids.ts';
import { slotOf } from '../../src/common/slot.ts';

const ELSEWHERE = /^@(\d+):/;

const nameOf = (name: string): string => name.replace(ELSEWHERE, '');

export const slotOfName = (name: string): Slot => slotOf(key(Buffer.from(nameOf(name))));

/** What is sent for a command whose keys are written in this way. All of them are in one database. */
export function argsFor(command: readonly string[]): readonly string[] {
  const database = command.map((arg) => ELSEWHERE.exec(arg)?.[1]).find((found) => found !== undefined);
  return database === undefined ? command : ['PIAZZA', 'IN', database, ...command.map(nameOf)];
}

/** The command of the client in what was sent. */
export const commandIn = (args: readonly Buffer[]): readonly Buffer[] =>
  args[0]?.toString() === 'PIAZZA' && args[1]?.toString() === 'IN' ? args.slice(3) : args;
