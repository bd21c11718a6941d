/**
 * Adds to a command's keyspace events the keys that it missed, read for a client-side cache, created or overwrote, and
 * the hash fields that it changed.
 */
import { noteWork } from '../../common/memory/drawing.ts';
import { type Key, keyIn } from '../../common/ids.ts';
import { type KeyChange, READ, withFields } from '../../common/key-change.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { WriteSet } from '../keyspace/write-set.ts';
import { keysOf } from './check.ts';
import type { CommandSpec } from './registry.ts';
import { typeOf } from '../datatypes/collection.ts';

const KEYMISS: readonly string[] = ['keymiss'];
const NEW: readonly string[] = ['new'];
const OVERWRITTEN: readonly string[] = ['overwritten'];
const TYPE_CHANGED: readonly string[] = ['overwritten', 'type_changed'];

/** Events that replace a whole value, and that Redis reports after `overwritten`. */
const STORING = /^(?:set|\w+store)$/;

/** Events for which Redis reports a `new` key, even if an existing key is replaced. */
const REPLACING = /^(?:rename_to|copy_to|restore)$/;

/** Events on the old key, which Redis reports after the `new` event of the destination. */
const LEAVING = /^(?:rename|move)_from$/;

/**
 * `changes`, plus those events. `writeSet` must be the command's own, not yet merged into its
 * parent. Nothing is added for a script or transaction, whose inner commands add their own events.
 */
export function withLookupEvents(
  writeSet: WriteSet,
  { spec, args }: { readonly spec: CommandSpec | undefined; readonly args: readonly Buffer[] },
  changes: readonly KeyChange[],
): readonly KeyChange[] {
  const { lookups, databaseMap } = writeSet;
  if (lookups?.interest === undefined || spec === undefined || spec.group === 'scripting') return changes;
  const { isTracked, wantsNew } = lookups.interest;
  const missed = spec.name === 'object' ? [] : lookups.missed;
  const read = isTracked && spec.kind === 'read' ? keysOf(spec, args) : [];
  const detailed = withDetails(writeSet, changes);
  return [
    ...databaseMap.selectedChanges(missed.map((name) => changeOf(name, KEYMISS))),
    ...read.map((name) => changeOf(keyIn(writeSet.database, name), READ)),
    ...(wantsNew && spec.kind === 'write' ? withNew(writeSet, detailed) : detailed),
  ];
}

function changeOf(name: Key, events: readonly string[]): KeyChange {
  noteWork();
  return { key: name, events };
}

/** Adds what only Redis 8 reports. */
function withDetails(writeSet: WriteSet, changes: readonly KeyChange[]): readonly KeyChange[] {
  const { lookups } = writeSet;
  const fields = lookups?.fields;
  if (fields === undefined && lookups?.interest?.wantsOverwrites !== true) return changes;
  return fields === undefined
    ? changes.flatMap((change) => withOverwrite(writeSet, change))
    : changes.map((change) => withFields(change, (event) => fields.get(event)));
}

function withOverwrite(writeSet: WriteSet, change: KeyChange): readonly KeyChange[] {
  const isBehind = change.events.some((event) => REPLACING.test(event));
  if (!isBehind && !change.events.some((event) => STORING.test(event))) return [change];
  const stored = writeSet.databaseMap.storedKey(change.key);
  const former = writeSet.lookups?.formerAt(stored);
  const present = former && writeSet.find(stored);
  if (former === undefined || present === undefined) return [change];
  const overwrite = changeOf(change.key, typeOf(former) === typeOf(present) ? OVERWRITTEN : TYPE_CHANGED);
  return isBehind ? [change, overwrite] : [overwrite, change];
}

function withNew(writeSet: WriteSet, changes: readonly KeyChange[]): readonly KeyChange[] {
  const all: KeyChange[] = [];
  const made = new KeyMap<true>();
  for (const change of changes) {
    const isReplaced = change.events.some((event) => REPLACING.test(event));
    if (
      !made.has(change.key) &&
      (isReplaced || writeSet.hasMade(writeSet.databaseMap.storedKey(change.key)))
    ) {
      made.set(change.key, true);
      const isBehind = all.at(-1)?.events.some((event) => LEAVING.test(event)) === true;
      all.splice(isBehind ? -1 : all.length, 0, changeOf(change.key, NEW));
    }
    all.push(change);
  }
  return all;
}
