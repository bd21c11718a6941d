/** The compiled code for operators. Numbers take a fast path; everything else goes to `operators.ts`. */
import type { Code, Frame } from './code.ts';
import {
  type Arithmetic,
  arithmetic,
  computing,
  concat,
  equals,
  isAtMost,
  isLess,
  isTrue,
  lengthOf,
  negated,
} from '../operators.ts';
import type { Operator, Unary } from '../syntax/tree.ts';
import type { Run, Site, Value } from '../values.ts';

/** The compiled operands. `whats` describes them for error messages. */
export interface Operands {
  readonly left: Code;
  readonly right: Code;
  readonly whats: readonly (string | undefined)[];
  readonly site: Site;
}

type Pair = Pick<Operands, 'left' | 'right'>;

/** Operands for code that asks for the left one and at once for the right one, but evaluated in the other order. */
export function rightFirst({ left, right }: Pair): Pair {
  let held: Value;
  return {
    left: (frame) => {
      held = right(frame);
      return left(frame);
    },
    right: () => {
      const value = held;
      held = undefined;
      return value;
    },
  };
}

export function binaryCode(operator: Operator, operands: Operands): Code {
  const { left, right } = operands;
  switch (operator) {
    case 'and':
      return (frame) => {
        const value = left(frame);
        return isTrue(value) ? right(frame) : value;
      };
    case 'or':
      return (frame) => {
        const value = left(frame);
        return isTrue(value) ? value : right(frame);
      };
    case '..':
      return joining(operands);
    case '==':
      return comparing(operands, equals);
    case '~=':
      return comparing(operands, (run, a, b) => !equals(run, a, b));
    case '<':
      return comparing(operands, isLess);
    case '<=':
      return comparing(operands, isAtMost);
    case '>':
      return comparing(operands, (run, a, b) => isLess(run, b, a));
    case '>=':
      return comparing(operands, (run, a, b) => isAtMost(run, b, a));
    default:
      return calculating(operator, operands);
  }
}

function comparing({ left, right, site }: Operands, test: (run: Run, a: Value, b: Value) => boolean): Code {
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    frame.run.site = site;
    return test(frame.run, a, b);
  };
}

function joining({ left, right, whats, site }: Operands): Code {
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    frame.run.site = site;
    return concat(frame.run, { left: a, right: b, whats });
  };
}

function calculating(operator: Arithmetic, { left, right, whats, site }: Operands): Code {
  const slowly = (frame: Frame, a: Value, b: Value): Value => {
    frame.run.site = site;
    return arithmetic(frame.run, operator, { left: a, right: b, whats });
  };
  // `+` and `-` have closures of their own, so that V8 can optimize them.
  if (operator === '+') {
    return (frame) => {
      const a = left(frame);
      const b = right(frame);
      return typeof a === 'number' && typeof b === 'number' ? a + b : slowly(frame, a, b);
    };
  }
  if (operator === '-') {
    return (frame) => {
      const a = left(frame);
      const b = right(frame);
      return typeof a === 'number' && typeof b === 'number' ? a - b : slowly(frame, a, b);
    };
  }
  const compute = computing[operator];
  return (frame) => {
    const a = left(frame);
    const b = right(frame);
    return typeof a === 'number' && typeof b === 'number' ? compute(a, b) : slowly(frame, a, b);
  };
}

export function unaryCode(operator: Unary['operator'], of: Code, what: string | undefined, site: Site): Code {
  if (operator === 'not') return (frame) => !isTrue(of(frame));
  const compute = operator === '#' ? lengthOf : negated;
  return (frame) => {
    const value = of(frame);
    frame.run.site = site;
    return compute(frame.run, value, what);
  };
}
