/** The data behind one row of the JSON tree: a value within the document, and its JSONPath. */
import type { Text } from '../../replies.ts';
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
  /** The reply of JSON.GET, which is the value's text inside `[]`. Undefined if the value was too long to fetch. */
  readonly match: Text | undefined;
}

export interface Value extends Found {
  /** Preconditions for an edit, which ensure that each array index in the path still refers to the element shown. */
  readonly guards: readonly Check[];
}

export const ROOT: Place = { path: '$' };

/** The path of a child. In a member name, only backslashes and quotes need escaping. */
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
