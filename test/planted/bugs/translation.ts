/** Translated scripts without one of their rules. */
import type { Bug } from '../bug.ts';

const TRANSLATOR = 'src/redis/lua/translator';
const TEST = 'test/redis/lua/translator/translate.test.ts';

export const translation: readonly Bug[] = [
  {
    name: 'numbers-of-a-script-become-code',
    rule: 'L13',
    leavesOut: "A script's numbers are written into the JavaScript.",
    test: TEST,
    edits: [
      {
        file: `${TRANSLATOR}/expressions.ts`,
        find: '        return this.constant(node.value);\n',
        replace:
          "        return typeof node.value === 'number' ? '(' + node.value + ')' : this.constant(node.value);\n",
      },
    ],
  },
  {
    name: 'translated-loops-are-cheaper',
    rule: 'L13',
    leavesOut: 'A translated loop is charged one step a turn, however long its body is.',
    test: TEST,
    edits: [
      {
        file: `${TRANSLATOR}/statements.ts`,
        find: '    const steps = this.#loopSteps.next().value;\n',
        replace: '    const steps = 1;\n',
      },
    ],
  },
  {
    name: 'all-variables-on-the-stack',
    rule: 'L13',
    leavesOut: "A translated function keeps any number of variables on JavaScript's stack.",
    test: 'test/redis/lua/limits.test.ts',
    edits: [
      {
        file: `${TRANSLATOR}/translate.ts`,
        find: 'const VARIABLES_A_LEVEL = 8;\n',
        replace: 'const VARIABLES_A_LEVEL = Infinity;\n',
      },
    ],
  },
];
