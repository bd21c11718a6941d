/** A parsed JSONPath: a sequence of steps, each of which selects values from the results of the previous step. */
import type { Node } from '../document/node.ts';

export interface Path {
  /** Whether the path is written as in RedisJSON 1, without `$`. Commands then return one result instead of a list. */
  readonly isLegacy: boolean;
  readonly steps: readonly PathSegment[];
}

export type PathSegment =
  /** Member names, as quoted JSON strings in normalized form. */
  | { readonly kind: 'names'; readonly names: readonly Buffer[] }
  | { readonly kind: 'indices'; readonly indices: readonly number[] }
  | { readonly kind: 'slice'; readonly start: number; readonly end: number; readonly stride: number }
  | { readonly kind: 'wildcard' }
  | { readonly kind: 'filter'; readonly filter: Filter }
  /** `..`: the value itself, and all containers within it. Another step always follows. */
  | { readonly kind: 'descendants' };

/** Longer operators come first, so that the parser tries `>=` before `>`. */
export const OPERATORS = ['>=', '<=', '==', '!=', '=~', '>', '<'] as const;

export type Operator = (typeof OPERATORS)[number];

export type Filter =
  | { readonly kind: 'any' | 'all'; readonly filters: readonly Filter[] }
  | { readonly kind: 'exists'; readonly term: Term }
  | { readonly kind: 'comparison'; readonly left: Term; readonly operator: Operator; readonly right: Term };

export type Term =
  | { readonly kind: 'constant'; readonly node: Node }
  /** A path from the current value (`@…`) or from the root (`$…`). */
  | { readonly kind: 'current' | 'root'; readonly steps: readonly PathSegment[] };

/** Whether a path names at most one value, so that a missing member can be added there. */
export const isStatic = ({ steps }: Path): boolean =>
  steps.every(
    (step) =>
      (step.kind === 'names' && step.names.length === 1) ||
      (step.kind === 'indices' && step.indices.length === 1),
  );
