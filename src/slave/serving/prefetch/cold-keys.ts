/** Which records of the store a command is going to read, as far as its words tell. A wrong guess costs only time. */
import { DATABASES_MAX, type Key, keysIn } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { partitionOf, slotOf } from '../../../common/slot.ts';
import type { Prefetch } from '../../../common/store/ordered-store.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { checkCommand, keysOf } from '../../../redis/commands/check.ts';
import { isWord } from '../../../redis/commands/parse/word.ts';
import { commandIn } from '../../../redis/commands/piazza/carried.ts';
import { carriedIn } from '../../../redis/commands/piazza/elsewhere.ts';
import type { CommandSpec } from '../../../redis/commands/registry.ts';
import { dataKey } from '../../log/store-layout.ts';
import type { State } from '../../state.ts';

const OVERWRITING: ReadonlySet<string> = new Set(['mset', 'setex', 'psetex']);

/** Only the checkpoint reads what it replaces, in its own thread. */
function overwrites({ name }: CommandSpec, args: readonly Buffer[]): boolean {
  if (name !== 'set') return OVERWRITING.has(name);
  const [option = EMPTY] = args.slice(3, 4);
  return args.length === 3 || (args.length === 5 && (isWord(option, 'ex') || isWord(option, 'px')));
}

/** `selected`: the database of the connection. */
export function keysReadBy(words: readonly Buffer[], selected: number): readonly Key[] {
  const [name = EMPTY, word = EMPTY] = words;
  const carried = isWord(name, 'piazza') && isWord(word, 'in') ? carriedIn(words, DATABASES_MAX) : undefined;
  if (carried instanceof Failure) return [];
  return keysIn(carried?.database ?? selected, namesReadBy(commandIn(carried?.args ?? words)));
}

function namesReadBy(args: readonly Buffer[]): ReturnType<typeof keysOf> {
  const checked = checkCommand(args);
  if (checked instanceof Failure) return [];
  const { spec } = checked;
  const isOnKeys = spec.kind === 'read' || spec.kind === 'write';
  return isOnKeys && !overwrites(spec, args) ? keysOf(spec, args) : [];
}

/** Undefined if the key can be read without the disk. */
export function prefetch({ view, replicas, host }: State, selected: Key): Prefetch | undefined {
  const table = view && replicas[partitionOf(slotOf(selected), view.settings.partitions)]?.table;
  const key = table?.databaseMap?.storedKey(selected);
  if (table === undefined || key === undefined || table.memtables.has(key)) return undefined;
  return host.tables.prefetch?.(dataKey(table.id, key));
}
