/**
 * Intersects two definitions of an ACL user. If rules cannot express the exact intersection, the result is stricter.
 */
import { allowedBy, commandIn } from './command-rules.ts';
import {
  type CommandRules,
  type Grant,
  hasDatabase,
  type KeyPattern,
  type Rules,
  type Selector,
  type User,
} from '../keyspace/rights.ts';
import { categoriesByCommand } from './acl-categories.ts';
import { selectorText } from './user.ts';

export type Rights = Omit<Rules, 'isOpen' | 'passwords'>;

export const sharedRights = (a: User, b: User): Rights => ({
  isOn: a.isOn && b.isOn,
  ...sharedSelector(a, b),
  selectors: sharedSelectors(a, b),
});

/** Whether `b` allows all that `a` does, whatever their passwords are. In doubt, it does not. */
export const isWithin = (a: User, b: User): boolean =>
  !a.isOn ||
  (b.isOn &&
    a.grants.every((one) => one.allowed.size === 0 || b.grants.some((other) => isGrantWithin(one, other))));

const isGrantWithin = (a: Grant, b: Grant): boolean =>
  a.keys.every((one) => b.keys.some((other) => isPatternWithin(one, other))) &&
  a.channels.every((one) => b.channels.some((other) => narrower(one, other) === one)) &&
  [...a.allowed].every((name) => allows(b, name)) &&
  (a.databases?.every((database) => hasDatabase(b, database)) ?? b.databases === undefined);

const isPatternWithin = (a: KeyPattern, b: KeyPattern): boolean =>
  narrower(a.glob, b.glob) === a.glob && (b.mayRead || !a.mayRead) && (b.mayWrite || !a.mayWrite);

/** The maximum number of differing selectors per definition that are intersected. Any others are dropped. */
const COMPARED_MAX = 8;

/**
 * The selectors common to both definitions, plus the pairwise intersections of the others. The intersection of the two
 * root selectors is omitted, since it becomes the new root selector.
 */
function sharedSelectors(a: User, b: User): readonly Selector[] {
  if (a.selectors.length + b.selectors.length === 0) return [];
  const ofA = byText(a.grants);
  const ofB = byText(b.grants);
  const own = (mine: typeof ofA, theirs: typeof ofA): readonly Grant[] =>
    [...mine].flatMap(([text, grant]) => (theirs.has(text) ? [] : [grant])).slice(0, COMPARED_MAX);
  const onlyOfB = own(ofB, ofA);
  const parts = own(ofA, ofB)
    .flatMap((one) => onlyOfB.map((other) => sharedSelector(one, other)))
    .filter(({ commands }) => allowedBy(commands).size > 0);
  const shared = byText([...[...ofA].flatMap(([text, grant]) => (ofB.has(text) ? [grant] : [])), ...parts]);
  shared.delete(selectorText(sharedSelector(a, b)));
  return [...shared.values()];
}

const byText = <S extends Selector>(selectors: readonly S[]): Map<string, S> =>
  new Map(selectors.map((selector) => [selectorText(selector), selector]));

const sharedSelector = (a: Grant, b: Grant): Selector => ({
  keys: sharedKeys(a.keys, b.keys),
  channels: [
    ...new Set(a.channels.flatMap((one) => b.channels.flatMap((other) => narrower(one, other) ?? []))),
  ],
  commands: sharedCommands(a, b),
  databases: a.databases?.filter((database) => hasDatabase(b, database)) ?? b.databases,
});

/**
 * The glob that matches a subset of the other, if any. This is recognised only for equal globs, and for a plain prefix
 * with a star.
 */
function narrower(a: string, b: string): string | undefined {
  const covers = (wide: string, narrow: string): boolean =>
    wide === narrow || (/^[^*?[\\]*\*$/.test(wide) && narrow.startsWith(wide.slice(0, -1)));
  if (covers(b, a)) return a;
  return covers(a, b) ? b : undefined;
}

/**
 * Intersects two lists of key patterns. Permissions from different pairs are never merged, because a read-only and a
 * write-only pattern together do not grant read-write access.
 */
function sharedKeys(a: readonly KeyPattern[], b: readonly KeyPattern[]): readonly KeyPattern[] {
  const shared = new Map<string, KeyPattern>();
  for (const one of a)
    for (const other of b) {
      const glob = narrower(one.glob, other.glob);
      const mayRead = one.mayRead && other.mayRead;
      const mayWrite = one.mayWrite && other.mayWrite;
      if (glob === undefined || !(mayRead || mayWrite)) continue;
      if (!shared.has(glob) || (mayRead && mayWrite)) shared.set(glob, { glob, mayRead, mayWrite });
    }
  return [...shared.values()];
}

/** Whether the grant allows this name. Allowing `select` also allows a first-argument name such as `select|0`. */
const allows = ({ allowed }: Grant, name: string): boolean =>
  allowed.has(name) || (!categoriesByCommand.has(name) && allowed.has(commandIn(name)));

function sharedCommands(a: Grant, b: Grant): CommandRules {
  const lacking = [...a.allowed].filter((name) => !allows(b, name));
  if (lacking.length === 0) return a.commands;
  if ([...b.allowed].every((name) => allows(a, name))) return b.commands;
  const fewer = [
    ...a.commands,
    ...lacking.map((name) => `-${categoriesByCommand.has(name) ? name : commandIn(name)}`),
  ];
  // Removing a command also removes its subcommands, so those that both allow are added back.
  const left = allowedBy(fewer);
  const lost = [...new Set([...a.allowed, ...b.allowed])].filter(
    (name) => name.includes('|') && !left.has(name) && allows(a, name) && allows(b, name),
  );
  return [...fewer, ...lost.map((name) => `+${name}`)];
}
