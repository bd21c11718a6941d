/** The events in keyspace notifications: the names that Redis gives to what a command does to a key. */
import { noteWork } from '../../common/memory/drawing.ts';
import { isHidden, nameOf } from '../../common/ids.ts';
import { type KeyChange, withFields } from '../../common/key-change.ts';
import type { Effect } from '../keyspace/write-set.ts';
import { NEVER } from '../keyspace/time.ts';
import { commandOf, type CommandSpec } from './registry.ts';
import { isKeyword } from '../resp/parse/keyword.ts';

const EXPIRED: readonly string[] = ['expired'];
const EVICTED: readonly string[] = ['evicted'];

/** The change of a key that was deleted because it had expired. */
export const expired = ({ key }: Effect): KeyChange => ({ key, events: EXPIRED });

const EMPTIED: readonly string[] = ['hexpired', 'del'];

/** The change of a hash that was deleted because its last field had expired. */
export const emptied = ({ key }: Effect, fields: readonly Buffer[] = []): KeyChange =>
  withFields({ key, events: EMPTIED }, (event) => (event === 'hexpired' ? fields : undefined));

export const evicted = ({ key }: Effect): KeyChange => ({ key, events: EVICTED });

/** The keyspace events for a command's effects. `args` is the command, beginning with its name. */
export function changesOf(
  args: readonly Buffer[],
  effects: readonly Effect[],
  spec = args[0] && commandOf(args[0]),
): readonly KeyChange[] {
  const changes: KeyChange[] = [];
  for (const effect of effects) {
    noteWork();
    if (!isHidden(effect.key)) changes.push({ key: effect.key, events: eventsOf(spec, args, effect) });
  }
  return changes;
}

function eventsOf(spec: CommandSpec | undefined, args: readonly Buffer[], effect: Effect): readonly string[] {
  const { event: named = 'set', deletion = 'del' } = spec ?? {};
  const event = typeof named === 'function' ? named(args, nameOf(effect.key)) : named;
  if (effect.kind === 'delete') return effect.isEmptied === true ? [...listOf(event), 'del'] : [deletion];
  // GETEX can either set or remove an expiry time.
  if (event === 'expire' && effect.expiresAt === NEVER) return ['persist'];
  const isTimed = event === 'set' && effect.expiresAt !== NEVER && !args.some(isKeepTtl);
  return isTimed ? ['set', 'expire'] : listOf(event);
}

const listOf = (event: string | readonly string[]): readonly string[] =>
  typeof event === 'string' ? [event] : event;

/** Only the arguments after the value are options. The value itself may be `keepttl`. */
const isKeepTtl = (arg: Buffer, index: number): boolean => index > 2 && isKeyword(arg, 'keepttl');
