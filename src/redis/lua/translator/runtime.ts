/**
 * All that translated code can call. Each function does what the closure for the same operation does (`../compiler`),
 * with operands that are already evaluated.
 */
import { assign, newBox } from '../box.ts';
import { begun, closureFor, tailCall } from '../compiler/calls.ts';
import { NIL } from '../compiler/code.ts';
import { type Shape, tableOfFields, tableOfItems } from '../compiler/constructors.ts';
import { argCode, joined } from '../compiler/expression-compiler.ts';
import { rangeIn } from '../compiler/loops.ts';
import type { Described } from '../compiler/sites.ts';
import { chargeNames } from '../compiler/sizes.ts';
import {
  applied,
  type Arithmetic,
  arithmetic,
  callableOf,
  computing,
  concat,
  equals,
  index,
  isAtMost,
  isLess,
  lengthOf,
  negated,
  setIndex,
} from '../operators.ts';
import {
  fail,
  first,
  listOf,
  type LuaFunction,
  NONE,
  READ_ONLY,
  type Result,
  type Run,
  type Site,
  Table,
  type Value,
} from '../values.ts';

/** Where a binary operator stands, and how errors describe its operands. */
export interface Operation {
  readonly site: Site;
  readonly whats: readonly (string | undefined)[];
}

/** A constructor in which some entries have keys. */
export interface KeyedShape extends Shape {
  /** For each evaluated expression, whether it is a key or the value of a key. */
  readonly isOfField: readonly boolean[];
}

function at(run: Run, site: Site): Run {
  run.site = site;
  return run;
}

const slowly = (run: Run, operator: Arithmetic, [left, right]: readonly Value[], of: Operation): Value =>
  arithmetic(at(run, of.site), operator, { left, right, whats: of.whats });

type Binary = (run: Run, a: Value, b: Value, of: Operation) => Value;

// Each operator has a function of its own, so that V8 can optimize it.
const operators = {
  add: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? a + b : slowly(run, '+', [a, b], of),
  subtract: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? a - b : slowly(run, '-', [a, b], of),
  multiply: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? a * b : slowly(run, '*', [a, b], of),
  divide: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? a / b : slowly(run, '/', [a, b], of),
  modulo: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? computing['%'](a, b) : slowly(run, '%', [a, b], of),
  raise: (run, a, b, of) =>
    typeof a === 'number' && typeof b === 'number' ? computing['^'](a, b) : slowly(run, '^', [a, b], of),
  concatenate: (run, left, right, { site, whats }) => concat(at(run, site), { left, right, whats }),
  equal: (run, a, b, { site }) => equals(at(run, site), a, b),
  unequal: (run, a, b, { site }) => !equals(at(run, site), a, b),
  less: (run, a, b, { site }) => isLess(at(run, site), a, b),
  atMost: (run, a, b, { site }) => isAtMost(at(run, site), a, b),
  greater: (run, a, b, { site }) => isLess(at(run, site), b, a),
  atLeast: (run, a, b, { site }) => isAtMost(at(run, site), b, a),
} satisfies Record<string, Binary>;

const element = (run: Run, object: Value, key: Value, { site, what }: Described): Value =>
  index(at(run, site), object, key, what);

function keyedTable(run: Run, values: readonly Value[], rest: Result, shape: KeyedShape): Table {
  const items: Value[] = [];
  const fields: Value[] = [];
  for (let place = 0; place < values.length; place += 1)
    (shape.isOfField[place] === true ? fields : items).push(values[place]);
  return tableOfFields(run, shape.isOpen ? items.concat(listOf(rest)) : items, fields, shape);
}

export const runtime = {
  ...operators,
  NIL,
  NONE,
  argCode,
  assign,
  at,
  begun,
  callableOf,
  chargeNames,
  closureFor,
  element,
  first,
  joined,
  keyedTable,
  listOf,
  newBox,
  rangeIn,
  tableOfItems,
  tailCall,
  apply: (run: Run, called: LuaFunction, args: readonly Value[], { site }: Described): Result =>
    applied(at(run, site), called, args),
  field: (run: Run, object: Value, key: Value, of: Described): Value =>
    object instanceof Table && object.meta === undefined ? object.get(key) : element(run, object, key, of),
  length: (run: Run, value: Value, { site, what }: Described): Value => lengthOf(at(run, site), value, what),
  negate: (run: Run, value: Value, { site, what }: Described): Value => negated(at(run, site), value, what),
  store: (run: Run, [object, key, value]: readonly Value[], { site, what }: Described): void =>
    setIndex(at(run, site), { object, key, what }, value),
  refuseGlobal: (run: Run, _value: Value, site: Site): never => fail(at(run, site), READ_ONLY),
};

export type RuntimeName = keyof typeof runtime;
