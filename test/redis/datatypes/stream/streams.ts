/** What the tests of streams share. */
import { isHidden, key } from '../../../../src/common/ids.ts';
import type { KeyChange } from '../../../../src/common/key-change.ts';
import type { Reply } from '../../../../src/common/reply.ts';
import { changesOf } from '../../../../src/redis/commands/events.ts';
import { commandOf, type CommandSpec, type Run, runOf } from '../../../../src/redis/commands/registry.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { typeOfRecord } from '../../../../src/redis/datatypes/table.ts';
import { argsOf, Model } from '../model.ts';

/** The stream `s` has the entries 1-0, 2-0 and so on. */
export function filled(count: number): Model {
  const model = new Model();
  model.answer([
    Buffer.from('EVAL'),
    Buffer.from(`for id = 1, ${count} do redis.call('XADD', 's', id, 'f', 'v') end`),
    ...argsOf('1 s'),
  ]);
  return model;
}

/** All rows of the stream `s`, in one record. */
export function recordIn(model: Model): Buffer {
  const writeSet = new WriteSet(model);
  return writeSet.whole(writeSet.entry(key('s'))).value;
}

export const runNamed = (name: string): Run => runOf(commandOf(Buffer.from(name)) as CommandSpec) as Run;

function changesBy(model: Model, args: readonly Buffer[]): { reply: Reply; changes: readonly KeyChange[] } {
  const writeSet = new WriteSet(model);
  const reply = model.evaluate(runNamed(`${args[0]}`), args, writeSet);
  return { reply, changes: writeSet.changes ?? changesOf(args, writeSet.effects) };
}

/** Runs the command, and gives its keyspace events. */
export const eventsOf = (model: Model, line: string): readonly string[] =>
  changesBy(model, argsOf(line)).changes.flatMap(({ events }) => events);

export function pagesReadBy(model: Model, line: string): number {
  const args = argsOf(line);
  const found = new Set<string>();
  const find: Model['find'] = (name) => {
    const entry = model.find(name);
    if (entry !== undefined && isHidden(name)) found.add(name);
    return entry;
  };
  const { now, aheadMs, random } = model;
  model.evaluate(runNamed(`${args[0]}`), args, new WriteSet({ find, now, aheadMs, random, typeOfRecord }));
  return found.size;
}
