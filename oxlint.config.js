/**
 * The house rules that a linter can see. test/tidy.test.ts has those that need more than one file to be seen at once, and
 * CONTRIBUTING.md those that nothing can check.
 *
 * A rule that is wrong in one place is switched off for one line, with the reason behind `--`:
 *   // eslint-disable-next-line eslint-js/no-restricted-syntax -- the library answers with null
 */
import { defineConfig } from 'oxlint';

/** The doors to the world. Everywhere else in src nothing happens except thinking. */
const doors = [
  'src/**/io/**',
  'src/**/main.ts',
  'src/**/*.tsx',
  'src/cli/**',
  'src/client/client.ts',
  'src/transfer/**',
];

/** What a test may only touch in test/system and test/benchmarks. */
const worldlyTests = ['test/{system,browser,benchmarks}/**', 'test/deep/{system,browser}/**'];

const waitingGlobals = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
  'queueMicrotask',
];

const worldlyGlobals = [
  ...waitingGlobals,
  'AbortController',
  'AbortSignal',
  'Atomics',
  'BroadcastChannel',
  'Date',
  'FinalizationRegistry',
  'MessageChannel',
  'Promise',
  'SharedArrayBuffer',
  'WeakRef',
  'WebSocket',
  'console',
  'crypto',
  'fetch',
  'globalThis',
  'navigator',
  'performance',
  'process',
];

const worldlyPackages = ['ioredis', 'lmdb', 'prom-client', 'redis', 'yargs'];

const worldlyModules = [
  'child_process',
  'dgram',
  'fs',
  'http',
  'http2',
  'https',
  'net',
  'tls',
  'worker_threads',
];

const budgets = {
  'max-lines': ['error', { max: 400, skipComments: true, skipBlankLines: true }],
  'max-lines-per-function': ['error', { max: 70, skipComments: true, skipBlankLines: true }],
  'max-params': ['error', 4],
  'max-depth': ['error', 3],
  complexity: ['error', 12],
};

/** Each entry: what is refused, and what to do instead. An override replaces a rule, so the lists are composed here. */
const refusedEverywhere = [
  { selector: 'TSEnumDeclaration', message: 'Use a tagged union, or a union of literals.' },
  { selector: 'ExportDefaultDeclaration', message: 'One thing has one name: export it by that name.' },
  {
    selector:
      ':matches(ClassDeclaration, ClassExpression)[superClass]:not([superClass.name=/(^|[a-z])Error$/])',
    message: 'Nothing inherits, except errors from Error. Hold the other thing in a field.',
  },
  {
    selector: [
      'ObjectExpression > SpreadElement > ObjectExpression',
      'SpreadElement > ArrayExpression',
      'ArrayExpression > SpreadElement > TSAsExpression > ArrayExpression',
    ].join(', '),
    message: 'Write the elements in place. If the file is too long then, split it by its jobs.',
  },
];

const refusedInSource = [
  ...refusedEverywhere,
  {
    selector:
      "Literal[raw='null']:not(BinaryExpression > Literal):not(CallExpression[callee.name='useRef'] > Literal)",
    message:
      'Absent is undefined. A null of a library is turned into it at the door (`?? undefined`, `=== null`).',
  },
  {
    selector:
      "SwitchStatement[discriminant.property.name='kind'] > SwitchCase[test=null]:not(:has(CallExpression[callee.name='unreachable']))",
    message:
      'Name every kind, and end in `default: return unreachable(…)`: a new kind then fails to compile here.',
  },
  {
    selector: "CallExpression[callee.property.name='push'] > SpreadElement",
    message: 'Some hundred thousand arguments exhaust the stack. Use `addAll`.',
  },
  {
    selector:
      'VariableDeclarator[id.type="ArrayPattern"]:not(:has(> ArrayPattern > RestElement)) > ArrayExpression.init:not(:has(> SpreadElement))',
    message: 'Give each name a declaration of its own.',
  },
  {
    selector:
      ':matches(Identifier, PrivateIdentifier)[name=/([Oo]ath|[Ss]worn|[Ss]wear|[Ll]evelling|[Ss]eating|[Dd]oorkeeper|[Aa]udience|[Cc]ensus|[Cc]olleague|[Aa]ttendant|[Ss]urroundings|[Ss]helf|[Ss]helves|Desk|^desk|Wish|Ground)/]',
    message: 'Use the word of docs/glossary.md or docs/internals/terms.md.',
  },
];

const refusedInPureRooms = [
  ...refusedInSource,
  { selector: 'TSNullKeyword', message: 'Absent is undefined. A null of a library ends at the door.' },
  {
    selector: 'AwaitExpression, :function[async=true], ForOfStatement[await=true]',
    message: 'A step runs to its end. Return an effect; its result comes back as an input.',
  },
  {
    selector: 'TSTypeReference[typeName.name=/^Promise(Like)?$/]',
    message: 'A step runs to its end. Return an effect; its result comes back as an input.',
  },
  {
    selector: 'ImportExpression',
    message: 'Loading takes a moment and may fail: import at the top, or in io/.',
  },
  {
    selector: ":matches(Program, Program > ExportNamedDeclaration) > VariableDeclaration[kind='let']",
    message: 'A module remembers nothing between calls. State belongs to the value that a step is given.',
  },
];

const refusedInTests = [
  ...refusedEverywhere,
  {
    selector:
      'CallExpression[callee.name=/^(it|specify)$/] > Literal.arguments:first-child[value=/^should\\b/]',
    message: 'The title finishes the sentence that `describe` began: say what it does, not what it should.',
  },
  {
    selector:
      "CallExpression[callee.property.name=/^(timeout|retries)$/]:matches([callee.object.type='ThisExpression'], [callee.object.callee.name=/^(it|describe)$/])",
    message: 'The runner ends a test that hangs, and no test is repeated until it passes.',
  },
];

/** The rules that need types. */
const typedRules = {
  'typescript/consistent-type-exports': 'error',
  'typescript/prefer-readonly': 'error',
  // A default counts here, since most are `unreachable`; on a `kind` it must be (see refusedInSource).
  'typescript/switch-exhaustiveness-check': ['error', { considerDefaultExhaustiveForUnions: true }],
  // Numbers and booleans read well in a message; objects do not.
  'typescript/restrict-template-expressions': ['error', { allowNumber: true, allowBoolean: true }],
  // `while (true)` with a bound inside is honest.
  'typescript/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
  // Index signatures are read with brackets (noPropertyAccessFromIndexSignature).
  'typescript/dot-notation': ['error', { allowIndexSignaturePropertyAccess: true }],

  // The others are typescript-eslint's set `strict-type-checked`, without three rules. There are no enums, and private
  // fields keep classes apart (no-unsafe-enum-assignment, no-unsafe-class-instance-assignment). `return this.#refuse(why)`
  // and `() => stop()` are sentences; that their value is void is nobody's business (no-confusing-void-expression).
  'typescript/await-thenable': 'error',
  'typescript/no-array-delete': 'error',
  'typescript/no-base-to-string': 'error',
  'typescript/no-deprecated': 'error',
  'typescript/no-duplicate-type-constituents': 'error',
  'typescript/no-floating-promises': 'error',
  'typescript/no-for-in-array': 'error',
  'typescript/no-generated-empty-object-type': 'error',
  'typescript/no-implied-eval': 'error',
  'typescript/no-meaningless-void-operator': 'error',
  'typescript/no-misused-promises': 'error',
  'typescript/no-misused-spread': 'error',
  'typescript/no-mixed-enums': 'error',
  'typescript/no-redundant-type-constituents': 'error',
  'typescript/no-unnecessary-boolean-literal-compare': 'error',
  'typescript/no-unnecessary-template-expression': 'error',
  'typescript/no-unnecessary-type-arguments': 'error',
  'typescript/no-unnecessary-type-assertion': 'error',
  'typescript/no-unnecessary-type-conversion': 'error',
  'typescript/no-unnecessary-type-parameters': 'error',
  'typescript/no-unsafe-argument': 'error',
  'typescript/no-unsafe-assignment': 'error',
  'typescript/no-unsafe-call': 'error',
  'typescript/no-unsafe-enum-comparison': 'error',
  'typescript/no-unsafe-member-access': 'error',
  'typescript/no-unsafe-return': 'error',
  'typescript/no-unsafe-unary-minus': 'error',
  'typescript/no-useless-default-assignment': 'error',
  'typescript/only-throw-error': 'error',
  'typescript/prefer-promise-reject-errors': 'error',
  'typescript/prefer-reduce-type-parameter': 'error',
  'typescript/prefer-return-this-type': 'error',
  'typescript/related-getter-setter-pairs': 'error',
  'typescript/require-await': 'error',
  'typescript/restrict-plus-operands': [
    'error',
    {
      allowAny: false,
      allowBoolean: false,
      allowNullish: false,
      allowNumberAndString: false,
      allowRegExp: false,
    },
  ],
  'typescript/return-await': ['error', 'error-handling-correctness-only'],
  'typescript/unbound-method': 'error',
  'typescript/use-unknown-in-catch-callback-variable': 'error',
};

export default defineConfig({
  ignorePatterns: ['node_modules', '/dist/', '/coverage/', '/piazza-data/'],
  options: { typeAware: true, reportUnusedDisableDirectives: 'error' },
  plugins: ['typescript'],
  // `eslint-js` is ESLint's own code. oxlint has no `no-restricted-syntax`, and in its `no-restricted-imports` a pattern
  // such as `node:*` does not cover `node:fs/promises`.
  jsPlugins: [{ name: 'eslint-js', specifier: 'oxlint-plugin-eslint' }, './oxlint.order.js'],
  // Only the rules that are named here apply.
  categories: { correctness: 'off' },

  rules: {
    ...budgets,
    'default-case-last': 'error',
    eqeqeq: 'error',
    'no-array-constructor': 'error',
    'no-async-promise-executor': 'error',
    'no-cond-assign': 'error',
    'no-constant-binary-expression': 'error',
    'no-duplicate-imports': ['error', { allowSeparateTypeImports: true }],
    'no-empty': 'error',
    'no-eval': 'error',
    'no-new-func': 'error',
    'no-param-reassign': 'error',
    'eslint-js/no-restricted-syntax': ['error', ...refusedEverywhere],
    'no-self-compare': 'error',
    'no-template-curly-in-string': 'error',
    'no-unsafe-finally': 'error',
    'no-unused-expressions': 'error',
    'no-unused-vars': [
      'error',
      { argsIgnorePattern: '^_', varsIgnorePattern: '^_', reportVarsOnlyUsedAsTypes: true },
    ],
    'no-useless-catch': 'error',
    'no-useless-constructor': 'error',
    'no-var': 'error',
    'no-warning-comments': ['error', { terms: ['todo', 'fixme', 'xxx', 'hack'], location: 'start' }],
    'prefer-const': 'error',
    'prefer-rest-params': 'error',
    'prefer-spread': 'error',

    'typescript/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
    'typescript/ban-ts-comment': ['error', { minimumDescriptionLength: 10 }],
    'typescript/no-duplicate-enum-values': 'error',
    'typescript/no-dynamic-delete': 'error',
    'typescript/no-empty-object-type': 'error',
    'typescript/no-explicit-any': 'error',
    'typescript/no-extra-non-null-assertion': 'error',
    'typescript/no-extraneous-class': 'error',
    'typescript/no-invalid-void-type': 'error',
    'typescript/no-misused-new': 'error',
    'typescript/no-namespace': 'error',
    'typescript/no-non-null-asserted-nullish-coalescing': 'error',
    'typescript/no-non-null-asserted-optional-chain': 'error',
    'typescript/no-non-null-assertion': 'error',
    'typescript/no-require-imports': 'error',
    'typescript/no-this-alias': 'error',
    'typescript/no-unnecessary-type-constraint': 'error',
    'typescript/no-unsafe-declaration-merging': 'error',
    'typescript/no-unsafe-function-type': 'error',
    'typescript/no-wrapper-object-types': 'error',
    'typescript/prefer-as-const': 'error',
    'typescript/prefer-literal-enum-member': 'error',
    'typescript/prefer-namespace-keyword': 'error',
    'typescript/triple-slash-reference': 'error',
    'typescript/unified-signatures': 'error',
  },

  overrides: [
    // Running a test shows more than its types would, so the linter does without them there.
    { files: ['**/*.{ts,tsx,mts,cts}'], excludeFiles: ['test/**/*.ts'], rules: typedRules },

    // What runs for users.
    {
      files: ['src/**/*.{ts,tsx}'],
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...refusedInSource], 'no-console': 'error' },
    },
    { files: ['src/cli/**/*.ts'], rules: { 'no-console': 'off' } },

    // Rooms where nothing may happen except thinking.
    {
      files: ['src/**/*.ts'],
      excludeFiles: doors,
      rules: {
        'eslint-js/no-restricted-imports': [
          'error',
          {
            paths: worldlyPackages.map((name) => ({
              name,
              message: 'This room only thinks. Ask for an effect.',
            })),
            patterns: [
              {
                group: ['node:*', ...worldlyModules, '**/io/**', '**/cli/**', '**/main.ts'],
                message: 'This room only thinks. Ask for an effect.',
              },
            ],
          },
        ],
        'no-restricted-globals': [
          'error',
          ...worldlyGlobals.map((name) => ({
            name,
            message: 'Time, chance and the world arrive as inputs.',
          })),
        ],
        'no-restricted-properties': [
          'error',
          { object: 'Math', property: 'random', message: 'Take a seeded Prng.' },
          { object: 'Buffer', property: 'allocUnsafe', message: 'Old memory must not leak onto the wire.' },
          {
            object: 'Buffer',
            property: 'allocUnsafeSlow',
            message: 'Old memory must not leak onto the wire.',
          },
        ],
        'eslint-js/no-restricted-syntax': ['error', ...refusedInPureRooms],
      },
    },
    // It keeps a count that only another thread reads. Passing that on would add a parameter to every function with a loop.
    {
      files: ['src/common/progress.ts'],
      rules: { 'eslint-js/no-restricted-syntax': ['error', ...refusedEverywhere] },
    },

    // Imports between folders go one way.
    {
      files: ['src/**/*.{ts,tsx}'],
      rules: {
        'order/src': 'error',
        'order/versions': 'error',
        'order/redis': 'error',
        'order/slave': 'error',
        'order/serving': 'error',
        // This is oxlint's own rule, so that it does not replace the list above.
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              { group: ['**/test/**'], message: 'Nothing in src knows that it is tested or simulated.' },
            ],
          },
        ],
      },
    },

    // Tests: describe is one long function by nature, and a test may look at things sideways.
    {
      files: ['test/**/*.ts'],
      rules: {
        'max-lines-per-function': 'off',
        'eslint-js/no-restricted-syntax': ['error', ...refusedInTests],
        'no-unused-expressions': 'off',
      },
    },
    // A test of real processes waits for events and counts. Where time itself is the subject, a comment says so.
    {
      files: ['test/{,deep/}{system,browser}/**/*.test.ts'],
      rules: {
        'eslint-js/no-restricted-syntax': [
          'error',
          ...refusedInTests,
          {
            selector:
              "CallExpression:matches([callee.name=/^(pause|sleep)$/], [callee.property.name='waitForTimeout'])",
            message: 'Wait for an event or a count. To show that nothing happens, wait for a later event.',
          },
          {
            selector: "CallExpression[callee.object.name=/^(Date|performance)$/][callee.property.name='now']",
            message: 'Assert deadlines on a simulated clock, and take seeds from test/support/seeds.ts.',
          },
        ],
      },
    },
    // A unit test has no sleep, no port and no file.
    {
      files: ['test/**/*.test.ts'],
      excludeFiles: [...worldlyTests, 'test/tidy.test.ts'],
      rules: {
        'eslint-js/no-restricted-imports': [
          'error',
          {
            patterns: [
              {
                group: worldlyModules.flatMap((name) => [name, `node:${name}`, `node:${name}/*`]),
                message: 'A unit test has no port, no file and no process: those live in test/system.',
              },
              { group: ['node:timers/*'], message: 'A unit test does not sleep: hand the time in.' },
            ],
          },
        ],
        'no-restricted-globals': [
          'error',
          ...waitingGlobals
            .filter((name) => name.startsWith('setT') || name.startsWith('setInt'))
            .map((name) => ({ name, message: 'A unit test does not sleep: hand the time in.' })),
        ],
      },
    },

    // A configuration file is read by its tool, which asks for a default export.
    { files: ['./*.js', 'test/runner/reporter.ts'], rules: { 'eslint-js/no-restricted-syntax': 'off' } },
  ],
});
