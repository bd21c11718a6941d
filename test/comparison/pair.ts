/** A connection to Piazza and one to Redis. What is sent to both must be answered alike; otherwise this throws. */
import type { Answer, Connection } from './connection.ts';
import { differenceIn, shownReply, shownCommand } from './difference.ts';
import { forOracle, ORACLE_CALL } from './empty-weights.ts';
import type { Command } from './scene.ts';

/** Its arguments are commands, each behind the number of its arguments. */
const CALLING = `local answers, at = {}, 1
while at <= #ARGV do
  local last = at + ARGV[at]
  answers[#answers + 1] = call(unpack(ARGV, at + 1, last))
  at = last + 1
end
return answers`;

/** Lua's `unpack` takes no more than 8,000. */
export const CALL_ARGS_MAX = 7_000;

export class Pair {
  readonly ours: Connection;
  readonly theirs: Connection;
  /** How many replies were compared. */
  compared = 0;
  readonly #tell: (line: string) => void;

  constructor(ours: Connection, theirs: Connection, tell: (line: string) => void) {
    this.ours = ours;
    this.theirs = theirs;
    this.#tell = tell;
  }

  async pipeline(commands: readonly Command[]): Promise<void> {
    const [ours, theirs] = await this.#send('a pipeline', commands, commands);
    this.#expectEach(commands, ours, theirs);
  }

  async transaction(commands: readonly Command[]): Promise<void> {
    const queueing = [['MULTI'], ...commands];
    const [ours, theirs] = await this.#send('a transaction', commands, [...queueing, ['EXEC']]);
    this.#expectEach(queueing, ours, theirs);
    this.compared -= queueing.length;
    this.#expectParts('EXEC', commands, ours.at(-1), theirs.at(-1));
  }

  async script(commands: readonly Command[], keys: Command = []): Promise<void> {
    const args = commands.flatMap((command) => [`${command.length}`, ...command]);
    const scriptWith = (call: string): Command => [
      'EVAL',
      `${call}\n${CALLING}`,
      `${keys.length}`,
      ...keys,
      ...args,
    ];
    this.begin('a script', commands);
    const [ours, theirs] = await Promise.all([
      this.ours.ask(scriptWith('local call = redis.pcall')),
      this.theirs.ask(scriptWith(ORACLE_CALL)),
    ]);
    this.#expectParts('EVAL', commands, ours, theirs);
  }

  /** Says what comes next, for the account of a difference. */
  begin(what: string, commands: readonly Command[]): void {
    const [first = []] = commands;
    this.#tell(`${what} of ${commands.length}: ${shownCommand(first)}${commands.length > 1 ? ', …' : ''}`);
  }

  expectAlike(command: Command, ours: Answer, theirs: Answer, place = ''): void {
    this.compared += 1;
    const difference = differenceIn(command, ours, theirs);
    if (difference !== undefined) throw new Error(`${place}${difference}`);
  }

  #send(
    what: string,
    commands: readonly Command[],
    sent: readonly Command[],
  ): Promise<[readonly Answer[], readonly Answer[]]> {
    this.begin(what, commands);
    return Promise.all([this.ours.pipeline(sent), this.theirs.pipeline(sent.map(forOracle))]);
  }

  #expectEach(commands: readonly Command[], ours: readonly Answer[], theirs: readonly Answer[]): void {
    for (const [at, command] of commands.entries())
      this.expectAlike(command, ours[at] ?? '', theirs[at] ?? '', `command ${at + 1}: `);
  }

  #expectParts(name: string, commands: readonly Command[], ours?: Answer, theirs?: Answer): void {
    if (typeof ours !== 'object' || typeof theirs !== 'object' || ours.items.length !== commands.length)
      throw new Error(`${name}\n  Piazza: ${shownReply(ours)}\n  Redis:  ${shownReply(theirs)}`);
    this.#expectEach(commands, ours.items, theirs.items);
  }
}
