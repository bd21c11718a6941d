/**
 * Evaluates a FILTER expression for the attributes of members. As in Redis, a member fails if it lacks any field that
 * the expression names, even one behind an `or` that is true already.
 */
import { fault } from '../../../../common/fault.ts';
import { draw } from '../../../../common/memory/drawing.ts';
import { CommandError } from '../../../keyspace/command-error.ts';
import { fieldsIn } from './attributes.ts';
import type { Program } from './parser.ts';
import { isTrue, NOT, type Value } from './values.ts';

const TOO_SLOW = new CommandError(
  fault('LIMIT', 'this FILTER takes more processor time than --script-time-limit allows'),
);

/** The clock is read after this much work. An operator costs 1, and so does each character or element that it gets. */
const UNTIMED_WORK_MAX = 1 << 16;

const lengthOf = (value: Value): number =>
  typeof value === 'string' || typeof value === 'object' ? value.length : 0;

/**
 * Returns the test for the attributes between two offsets. The test throws a `CommandError` once `isLate`, since the work
 * is the product of the expression's length and the set's size.
 */
export function filterOf(
  program: Program,
  isLate: () => boolean,
): (bytes: Buffer, from: number, to: number) => boolean {
  let untimed = 0;
  const spend = (work: number): void => {
    untimed += work;
    if (untimed < UNTIMED_WORK_MAX) return;
    untimed = 0;
    draw(0);
    if (isLate()) throw TOO_SLOW;
  };
  return (bytes, from, to) => {
    draw(0, to - from);
    spend(to - from);
    const fields = fieldsIn(bytes.toString('latin1', from, to), program.fields);
    return fields !== undefined && isTrue(resultOf(program, fields, spend));
  };
}

function resultOf({ instructions }: Program, fields: readonly Value[], spend: (work: number) => void): Value {
  const stack: Value[] = [];
  for (const instruction of instructions) {
    if (instruction.kind !== 'operator') {
      stack.push(instruction.kind === 'value' ? instruction.value : (fields[instruction.index] ?? 0));
      continue;
    }
    const { operator } = instruction;
    const right = stack.pop() ?? 0;
    const left = operator === NOT ? 0 : (stack.pop() ?? 0);
    spend(1 + lengthOf(left) + lengthOf(right));
    stack.push(Number(operator.apply(left, right)));
  }
  return stack.pop() ?? 0;
}
