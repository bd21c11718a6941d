/**
 * The evaluation over a map, and conversations with it written as text.
 *
 *     SET a 1   → OK
 *     GET a     → "1"
 */
import { expect } from 'chai';

import { checkCommand } from '../../../src/redis/commands/check.ts';
import { invariant } from '../../../src/common/invariant.ts';
import { isHidden, type Key } from '../../../src/common/ids.ts';
import { prng } from '../../../src/common/util/prng.ts';
import {
  Double,
  Failure,
  Members,
  NO_LIST,
  Pairs,
  type Reply,
  replyIn,
  Rows,
  Simple,
} from '../../../src/common/reply.ts';
import { type Stamp, stamp } from '../../../src/common/time.ts';
import { typeOfRecord } from '../../../src/redis/datatypes/table.ts';
import { interpreter } from '../../support/fakes/dispatcher-options.ts';
import { ENCODING_LIMITS_PRESET } from '../../../src/redis/keyspace/encoding-limits.ts';
import {
  WriteSet,
  type Effect,
  type Entry,
  type ReadView,
  type Scripts,
} from '../../../src/redis/keyspace/write-set.ts';
import { LayoutCache } from '../../../src/redis/keyspace/layouts.ts';
import { runOf } from '../../../src/redis/commands/registry.ts';
import type { Run } from '../../../src/redis/datatypes/row.ts';
import { runOn } from '../../../src/redis/commands/run.ts';

/** What a slave does, without everything that makes it a slave. */
export class Model implements ReadView {
  readonly entries = new Map<Key, Entry>();
  /** The effects of the last command. */
  effects: readonly Effect[] = [];
  now: Stamp = stamp(0);
  aheadMs = 0;
  readonly scripts: Scripts;
  readonly typeOfRecord = typeOfRecord;
  random = prng(1);
  recordBytes = 4_096;
  encodingLimits = ENCODING_LIMITS_PRESET;
  layouts = new LayoutCache();

  /** `scripts`: of several models, which then compile each script once. By default, one that fails is undone. */
  constructor(scripts = interpreter().within(1_000, undefined, 'undo')) {
    this.scripts = scripts;
  }

  find(name: Key): Entry | undefined {
    return this.entries.get(name);
  }

  answer(args: readonly Buffer[], database = 0): Reply {
    this.effects = [];
    const checked = checkCommand(args);
    if (checked instanceof Failure) return checked;
    const run = runOf(checked.spec);
    return run && this.evaluate(run, args, new WriteSet(this, database));
  }

  evaluate(run: Run, args: readonly Buffer[], writeSet: WriteSet): Reply {
    const reply = runOn(writeSet, run, args);
    this.effects = writeSet.effects;
    checkOutcome(reply, this.effects, this.now);
    for (const effect of this.effects) this.#apply(effect);
    return reply;
  }

  #apply(effect: Effect): void {
    if (effect.kind === 'delete') this.entries.delete(effect.key);
    else {
      const { value, isCollection, expiresAt } = effect;
      this.entries.set(effect.key, { value: Buffer.from(value), isCollection, expiresAt });
    }
  }
}

/** What every outcome promises, whatever the command. */
function checkOutcome(reply: Reply, effects: readonly Effect[], now: Stamp): void {
  invariant(!(reply instanceof Failure) || effects.length === 0, 'an error comes with no effects');
  for (const effect of effects) {
    const isDead = effect.kind === 'put' && effect.expiresAt !== 0 && effect.expiresAt <= now;
    invariant(!isDead || isHidden(effect.key), 'nothing is put that has expired already');
  }
}

const NOTHING: ReadonlySet<Reply> = new Set([undefined, NO_LIST]);

/**
 * A reply as people write it: `OK`, `"text"`, `5`, `nil`, `[1 nil]`, or the error's text. What has a form of its own in
 * RESP3 is written as there: `{name:"value"}` for a map, `~[1 2]` for a set, `0.5` for a double.
 */
export function textOf(given: Reply): string {
  const reply = replyIn(2, given);
  if (NOTHING.has(reply)) return 'nil';
  if (reply instanceof Buffer) return JSON.stringify(reply.toString('latin1'));
  if (reply instanceof Simple || reply instanceof Failure) return reply.text;
  // A bigint is an integer too: see integerReply.
  if (typeof reply === 'number' || typeof reply === 'bigint') return String(reply);
  if (reply instanceof Double) return String(reply.value);
  if (reply instanceof Members) return `~${textOf(reply.elements)}`;
  if (reply instanceof Rows) return textOf(reply.rows);
  if (reply instanceof Pairs)
    return `{${reply.entries.map(([name, value]) => `${name.toString('latin1')}:${textOf(value)}`).join(' ')}}`;
  return isList(reply) ? `[${reply.map(textOf).join(' ')}]` : JSON.stringify(reply);
}

const isList = (reply: Reply): reply is readonly Reply[] => Array.isArray(reply);

/** Arguments at blanks; `''` is the empty one, and `\\xff` a byte. */
export const argsOf = (line: string): readonly Buffer[] =>
  line
    .trim()
    .split(/\s+/)
    .map((arg) => (arg === "''" ? '' : arg.replaceAll(/\\x(..)/g, (_, hex: string) => charOf(hex))))
    .map((arg) => Buffer.from(arg, 'latin1'));

const charOf = (hex: string): string => String.fromCharCode(Number.parseInt(hex, 16));

/** Holds the conversation with a model, and compares every reply with the one behind its arrow. */
export function expectTalk(lines: string, model: Model = new Model()): Model {
  const told = lines
    .trim()
    .split('\n')
    .map((line) => line.trim());
  const heard = told.map((line) => {
    const [command = ''] = line.split('→');
    return `${command}→ ${textOf(model.answer(argsOf(command)))}`;
  });
  expect(heard).to.deep.equal(told);
  return model;
}
