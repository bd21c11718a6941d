/** A value within a JSON document, as a row of the tree has it, and the path that leads to it. */
import type { Text } from '../../answers.ts';
import { type Check, unchanged, withNeighbours } from '../edit.ts';

export interface Place {
  readonly path: string;
  /** The name of a member, or the index of an element. The root has neither. */
  readonly step?: string | number;
}

export interface Found extends Place {
  /** The reply to JSON.TYPE. */
  readonly type: string;
  readonly bytes: number;
  /** The number of an object's members or an array's elements. Undefined for other values. */
  readonly count: number | undefined;
  /** What JSON.GET has answered: the text in brackets. Undefined if the value is too long to be read for a row. */
  readonly match: Text | undefined;
}

export interface Value extends Found {
  /** While these checks pass, each index in the path still refers to the element that was shown. */
  readonly guards: readonly Check[];
}

export const ROOT: Place = { path: '$' };

/** In a quoted name, only the backslash and the quote are escaped. */
export const placeIn = ({ path }: Place, step: string | number): Place => ({
  path: `${path}[${typeof step === 'number' ? step : `"${step.replace(/["\\]/g, '\\$&')}"`}]`,
  step,
});

/** Adds `guards` to one page of the parent's children. */
export function guarded(key: string, parent: Value, children: readonly Found[]): readonly Value[] {
  const sameLength = unchanged(['JSON.ARRLEN', key, parent.path], `${parent.count ?? 0}`);
  const checksOf = ({ path, match, bytes }: Found): readonly Check[] =>
    match === undefined
      ? [unchanged(['JSON.DEBUG', 'MEMORY', key, path], `${bytes}`), sameLength]
      : [unchanged(['JSON.GET', key, path], match)];
  const unmoved = (at: number): readonly Check[] =>
    withNeighbours(children, at, ({ match, bytes }) => match ?? `${bytes}`).flatMap(checksOf);
  return children.map((child, at) => ({
    ...child,
    guards: parent.type === 'array' ? [...parent.guards, ...unmoved(at)] : parent.guards,
  }));
}
