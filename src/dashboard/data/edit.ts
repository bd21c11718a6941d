/**
 * An edit of a key, with its preconditions.
 *
 * Invariant: an edit writes nothing unless the data on the server still matches what the user saw. Checks and writes
 * run atomically in one Lua script, however busy the key is.
 */
import type { Command } from '../../common/message/console.ts';
import { isCut, type Text } from '../replies.ts';

export interface Check {
  readonly command: Command;
  /** The expected reply of `command`, which may be wrapped in a one-element list. Undefined stands for nil. */
  readonly is: Text | undefined;
  /** The message for the user if the check fails. */
  readonly otherwise: string;
  /**
   * Set for the check of the value that is edited, which the user may overrule after seeing what is stored now. It
   * turns a reply into that value, or into undefined if the element is gone.
   */
  readonly valueIn?: (reply: Text) => Text | undefined;
}

export interface Edit {
  readonly checks: readonly Check[];
  readonly writes: readonly Command[];
  /** The edit addresses an element by its index, so it is only safe as a script. */
  readonly isByIndex?: true;
}

export const CHANGED = 'This has changed since it was loaded. Nothing was written.';

export const unchanged = (command: Command, is: Text | undefined): Check => ({
  command,
  is,
  otherwise: CHANGED,
});

/** The edit, to be written over the value of which its check now gets this reply. All other checks remain. */
export const overruled = (edit: Edit, reply: Text): Edit => ({
  ...edit,
  checks: edit.checks.map((check) => (check.valueIn === undefined ? check : { ...check, is: reply })),
});

/**
 * The elements to check before editing index `at`: the run of equal elements around it, and the first different element
 * on each side. Checking `at` alone would not notice a shift that put an equal element there.
 */
export function withNeighbours<One>(
  all: readonly One[],
  at: number,
  contentOf: (one: One) => Text | undefined,
): readonly One[] {
  const marks = all.map((one) => markOf(contentOf(one)));
  const before = marks.findLastIndex((mark, index) => index < at && mark !== marks[at]);
  const after = marks.findIndex((mark, index) => index > at && mark !== marks[at]);
  return all.slice(Math.max(0, before), after === -1 ? undefined : after + 1);
}

/**
 * The script that runs an edit. For each command, ARGV has the expected reply, the argument count, and the arguments.
 * It returns the 1-based number of the first failed check, or 0 on success.
 */
const SCRIPT = `local at, step = 1, 1
while ARGV[at] do
  local expected, count = ARGV[at], tonumber(ARGV[at + 1])
  local reply = redis.call(unpack(ARGV, at + 2, at + 1 + count))
  if expected ~= '' then
    local found = '-'
    if type(reply) == 'table' then reply = reply[1] end
    if type(reply) == 'number' then reply = string.format('%.0f', reply) end
    if reply then found = expected:sub(1, 1) == '#' and '#' .. redis.sha1hex(reply) or '=' .. reply end
    if found ~= expected then return step end
  end
  at, step = at + 2 + count, step + 1
end
return 0`;

export function scriptOf(key: string, { checks, writes }: Edit): Command {
  const step = (expected: string, command: Command): Command => [expected, `${command.length}`, ...command];
  return [
    'EVAL',
    SCRIPT,
    '1',
    key,
    ...checks.flatMap(({ command, is }) => step(markOf(is), command)),
    ...writes.flatMap((command) => step('', command)),
  ];
}

/**
 * Encodes a value for comparison: `-` for nil, `=` and the string, or `#` and the SHA-1 of a truncated string. Two
 * results are comparable only if the same truncation limit was used.
 */
export function markOf(text: Text | undefined): string {
  if (text === undefined) return '-';
  return isCut(text) ? `#${text.sha1}` : `=${text}`;
}
