/**
 * On a connection to a slave's gateway, some commands come as transactions. They mean the same, so the judge need not know.
 *
 *     SET k v   ─►   WATCH k   MULTI   SET k v   EXEC        OK  OK  QUEUED  [OK]   ─►   OK
 *
 * If the key has changed, nothing was done: that counts as a refusal.
 */
import { fault } from '../../src/common/fault.ts';
import { isList, NO_LIST, type Reply } from '../../src/common/reply.ts';
import { keysOf } from '../../src/redis/commands/check.ts';
import { commandOf } from '../../src/redis/commands/registry.ts';

type Words = readonly string[];

/** One in so many commands, and every other of these with WATCH. */
const SHARE = 5;

const CHANGED = fault('TRYAGAIN', 'a watched key has changed');

export class Transacted {
  /** What each of the replies to come is for the client. */
  readonly #expected: ('nothing' | 'answer' | 'list')[] = [];
  #commands: number;

  /** `commands`: how many count as sent already. */
  constructor(commands: number) {
    this.#commands = commands;
  }

  /** What is sent for this command. */
  commandsFor(words: Words): readonly Words[] {
    this.#commands += 1;
    const args = words.map((word) => Buffer.from(word));
    const spec = args[0] && commandOf(args[0]);
    const keys = spec === undefined || spec.blocks !== undefined ? [] : keysOf(spec, args);
    if (this.#commands % SHARE !== 0 || keys.length === 0) {
      this.#expected.push('answer');
      return [words];
    }
    const watch = this.#commands % 2 === 0 ? [['WATCH', ...keys]] : [];
    const before = [...watch, ['MULTI'], words];
    this.#expected.push(...before.map(() => 'nothing' as const), 'list');
    return [...before, ['EXEC']];
  }

  hear(reply: Reply, heard: (reply: Reply) => void): void {
    const expected = this.#expected.shift();
    if (expected === 'answer') heard(reply);
    if (expected !== 'list') return;
    if (reply === undefined || reply === NO_LIST) heard(CHANGED);
    else heard(isList(reply) ? reply[0] : reply);
  }
}
