/**
 * What a command can mean: on each of its keys, what it answers and leaves for what was there.
 *
 *     INCR k, answered 5   parts:   k: "4" → "5"          the reply is the part's own
 *                          demands: k was "4"             nothing else explains the reply
 *                          yields:  k becomes "5"
 *
 * `parts` is the truth; everything beside it only says beforehand what the search may leave out, and may always say less.
 */
import type { Cell, Cells } from './cells.ts';
import type { Answer, Operation } from './history.ts';

/** A reply, or the limits between which a number lies. */
export type Expected = Answer | { readonly least: number; readonly most: number };

export interface Effect {
  readonly reply: Expected;
  readonly after: Cell;
}

/** `earlier`: what the part before it has answered. */
export type Meaning = (before: Cell, earlier?: Expected) => Effect;

/** A key, and what it held or holds; undefined: nothing. */
export type Holding = readonly [key: string, value: string | undefined];

export interface Command {
  readonly parts: readonly { readonly key: string; readonly run: Meaning }[];
  /** How the replies of the parts become one. */
  readonly joined: 'one' | 'sum' | 'list' | 'OK';
  /** It changes nothing, whatever the state. */
  readonly isRead: boolean;
  /** With the reply that was given it has changed nothing. */
  readonly isSilent: boolean;
  /** What it leaves does not depend on what was there. */
  readonly overwrites: boolean;
  /** Neither what it leaves nor its reply depends on what was there. */
  readonly isDeaf: boolean;
  /** What must have been there for the reply that was given. */
  readonly demands: readonly Holding[];
  /** What it may leave behind. */
  readonly yields: readonly Holding[];
  /** It may leave values that cannot be told beforehand. */
  readonly isWild: boolean;
  /** Of a wild command: false for a value that it cannot leave, whatever was there. */
  readonly mayLeave: (value: string | undefined) => boolean;
  /** It may give its keys a time to live. */
  readonly isTicking: boolean;
}

/** What is not said is not so. */
export type Told = Pick<Command, 'parts' | 'joined'> & Partial<Omit<Command, 'isRead'>>;

const NO_CLIENT_MEMORY: readonly Holding[] = [];

const isAnyValue = (): boolean => true;

/** All of one shape, which makes a search that looks at millions of them several times faster. */
export const whole = (told: Told, isRead: boolean): Command => ({
  parts: told.parts,
  joined: told.joined,
  isRead,
  isSilent: told.isSilent ?? isRead,
  overwrites: told.overwrites ?? false,
  isDeaf: told.isDeaf ?? false,
  demands: told.demands ?? NO_CLIENT_MEMORY,
  yields: told.yields ?? NO_CLIENT_MEMORY,
  isWild: told.isWild ?? false,
  mayLeave: told.mayLeave ?? isAnyValue,
  isTicking: told.isTicking ?? false,
});

export interface Clock {
  /** How much faster or slower than the history's clock the store's may run: 0.01 is one in a hundred. */
  readonly drift: number;
  /** ms by which a key may go too early: at each hand-over a partition's clock may leap by one promise. */
  readonly earlyMs: number;
  /** ms by which a key may go too late. */
  readonly lateMs: number;
}

export interface Given {
  readonly operation: Operation;
  readonly cells: Cells;
  readonly clock: Clock;
  readonly args: readonly string[];
}

/** Undefined: there is an option that has no meaning here. */
export type Table = Readonly<Record<string, (given: Given) => Told | undefined>>;

export function one({ args: [key = ''] }: Given, run: Meaning): Told {
  return { parts: [{ key, run }], joined: 'one' };
}

export const look = (given: Given, reply: (before: Cell) => Expected): Told =>
  one(given, (before) => ({ reply: reply(before), after: before }));

export const each = ({ args }: Given, run: Meaning): Told => ({
  parts: args.map((key) => ({ key, run })),
  joined: 'sum',
});

/** A reply that is the value that was there. */
export function exactly(
  { args: [key = ''] }: Pick<Given, 'args'>,
  reply: Answer | undefined,
): readonly Holding[] {
  if (reply === null) return [[key, undefined]];
  return typeof reply === 'string' ? [[key, reply]] : [];
}

export const absentBefore = ({ args }: Pick<Given, 'args'>): readonly Holding[] =>
  args.map((key) => [key, undefined]);

const isList = (reply: Answer | undefined): reply is readonly Answer[] => Array.isArray(reply);

export const listed = ({ operation: { reply } }: Given, index: number): Answer | undefined =>
  isList(reply) ? reply[index] : undefined;
