/** A connection to Piazza and one to Redis. What is sent to both must be answered alike; otherwise this throws. */
import type { Answer, Connection } from './connection.ts';
import { times } from './dice.ts';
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

const UNDONE = 'undone on purpose';

/** Scripts for Piazza alone, by the place of the command that each precedes. Piazza undoes them, unlike Redis. */
export type Failing = ReadonlyMap<number, Command>;

const NONE: Failing = new Map();

function evalOf(text: string, commands: readonly Command[], keys: Command): Command {
  const args = commands.flatMap((command) => [`${command.length}`, ...command]);
  return ['EVAL', text, `${keys.length}`, ...keys, ...args];
}

/** A script that runs these commands, and then fails. */
export const failingScript = (commands: readonly Command[], keys: Command): Command =>
  evalOf(
    `local call = redis.pcall\n${CALLING.replace('return answers', `error('${UNDONE}')`)}`,
    commands,
    keys,
  );

const withFailing = (commands: readonly Command[], failing: Failing): readonly Command[] =>
  commands.flatMap((command, at) => [failing.get(at), command].filter((one) => one !== undefined));

/** The answers to the other commands. The scripts must have failed by their own error. */
function withoutFailing(answers: readonly Answer[], failing: Failing): readonly Answer[] {
  const others = answers.filter((answer) => typeof answer !== 'string' || !answer.includes(UNDONE));
  if (answers.length - others.length === failing.size) return others;
  const errors = others.filter((answer) => typeof answer === 'string' && answer.startsWith('-'));
  throw new Error(`a failing script has another answer; the errors are ${errors.slice(0, 9).join(', ')}`);
}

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

  async pipeline(commands: readonly Command[], failing = NONE): Promise<void> {
    this.begin(`a pipeline${failing.size > 0 ? ' with failing scripts' : ''}`, commands);
    const [ours, theirs] = await this.#send(withFailing(commands, failing), commands);
    this.#expectEach(commands, withoutFailing(ours, failing), theirs);
  }

  async transaction(commands: readonly Command[], failing = NONE): Promise<void> {
    this.begin(`a transaction${failing.size > 0 ? ' with failing scripts' : ''}`, commands);
    const queueing = [['MULTI'], ...withFailing(commands, failing)];
    const [ours, theirs] = await this.#send([...queueing, ['EXEC']], [['MULTI'], ...commands, ['EXEC']]);
    const queued = [theirs[0] ?? '', ...times(failing.size, () => '+QUEUED'), ...theirs.slice(1)];
    this.#expectEach(queueing, ours, queued);
    this.compared -= queueing.length;
    const done = ours.at(-1);
    const others = typeof done === 'object' ? { ...done, items: withoutFailing(done.items, failing) } : done;
    this.#expectParts('EXEC', commands, others, theirs.at(-1));
  }

  async script(commands: readonly Command[], keys: Command = []): Promise<void> {
    const scriptWith = (call: string): Command => evalOf(`${call}\n${CALLING}`, commands, keys);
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
    ours: readonly Command[],
    theirs: readonly Command[],
  ): Promise<[readonly Answer[], readonly Answer[]]> {
    return Promise.all([this.ours.pipeline(ours), this.theirs.pipeline(theirs.map(forOracle))]);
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
