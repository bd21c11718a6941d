/**
 * The house rules that a linter can see. test/tidy.test.ts has those that need more than one file to be seen at once, and
 * CONTRIBUTING.md those that nothing can check.
 *
 * A rule that is wrong in one place is switched off for one line, with the reason behind `--`:
 *   // eslint-disable-next-line no-restricted-syntax -- the library answers with null
 */
import { dirname, join, relative, resolve, sep } from 'node:path';

import { defineConfig, globalIgnores } from 'eslint/config';
import tseslint from 'typescript-eslint';

/** The folders of src, from below, each with the others that it may import. */
const USES = {
  common: [],
  storage: ['common'],
  status: ['common'],
  redis: ['common'],
  gateway: ['common', 'redis'],
  coordination: ['common', 'storage', 'status', 'redis', 'gateway'],
  slave: ['common', 'storage', 'redis', 'gateway'],
  dashboard: ['common', 'status', 'redis'],
  testing: ['common', 'redis'],
  client: ['common', 'redis'],
  transfer: ['common', 'redis', 'client'],
  cli: ['common', 'status', 'redis', 'client', 'transfer'],
  // The archiver replays with the slave's code, and reaches the cluster as the command line does.
  archive: ['common', 'storage', 'status', 'redis', 'slave', 'client', 'transfer', 'cli'],
  server: [
    'common',
    'storage',
    'status',
    'redis',
    'gateway',
    'coordination',
    'slave',
    'client',
    'transfer',
    'testing',
  ],
};

/** The folders of src/redis, from below. Each may import those before it. */
const REDIS_ORDER = [
  'resp',
  'lua',
  'keyspace',
  'rdb',
  'datatypes',
  'search',
  'dumps',
  'commands',
  'acl',
  'settings',
  'mesh',
  'frontend',
];

const REDIS_USES = Object.fromEntries(REDIS_ORDER.map((name, index) => [name, REDIS_ORDER.slice(0, index)]));

/**
 * A rule that checks the imports between the folders of `root`, including those of types. It resolves each path, because
 * folder names such as `commands` recur at several depths.
 */
const importOrder = (root, uses) => ({
  create(context) {
    const folderOf = (path) => relative(join(import.meta.dirname, root), path).split(sep)[0];
    const from = folderOf(context.filename);
    const report = (node, message) => context.report({ node, message: `${root}/${from} ${message}.` });
    if (from === '..') return {};
    if (!(from in uses)) return { Program: (node) => report(node, 'must be listed in eslint.config.js') };
    return {
      'Literal.source[value=/^[.]/]'(node) {
        const to = folderOf(resolve(dirname(context.filename), node.value));
        if (to !== from && to !== '..' && !uses[from].includes(to))
          report(node, `may import only: ${uses[from].join(', ') || 'itself'}`);
      },
    };
  },
});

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
const worldlyTests = ['test/system/**', 'test/browser/**', 'test/benchmarks/**'];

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

/** Each entry: what is refused, and what to do instead. Flat config replaces a rule, so the lists are composed here. */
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
    message: 'Use the word of the glossary in docs/protocol.md.',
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
];

export default defineConfig(
  globalIgnores(['dist/', 'coverage/', 'piazza-data/']),
  tseslint.configs.strictTypeChecked,
  {
    languageOptions: { parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname } },
    linterOptions: { reportUnusedDisableDirectives: 'error' },
  },

  // Everywhere.
  {
    rules: {
      ...budgets,
      'default-case-last': 'error',
      eqeqeq: 'error',
      'no-async-promise-executor': 'error',
      'no-cond-assign': 'error',
      'no-constant-binary-expression': 'error',
      'no-duplicate-imports': ['error', { allowSeparateTypeImports: true }],
      'no-empty': 'error',
      'no-eval': 'error',
      'no-new-func': 'error',
      'no-param-reassign': 'error',
      'no-restricted-syntax': ['error', ...refusedEverywhere],
      'no-self-compare': 'error',
      'no-template-curly-in-string': 'error',
      'no-unsafe-finally': 'error',
      'no-useless-catch': 'error',
      'no-warning-comments': ['error', { terms: ['todo', 'fixme', 'xxx', 'hack'], location: 'start' }],
      'prefer-const': 'error',

      '@typescript-eslint/consistent-type-imports': ['error', { fixStyle: 'inline-type-imports' }],
      '@typescript-eslint/consistent-type-exports': 'error',
      '@typescript-eslint/prefer-readonly': 'error',
      // A default counts here, since most are `unreachable`; on a `kind` it must be (see refusedInSource).
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }],

      // There are no enums, and private fields already keep classes apart. These two take a third of the linter's time.
      '@typescript-eslint/no-unsafe-enum-assignment': 'off',
      '@typescript-eslint/no-unsafe-class-instance-assignment': 'off',

      // Numbers and booleans read well in a message; objects do not.
      '@typescript-eslint/restrict-template-expressions': [
        'error',
        { allowNumber: true, allowBoolean: true },
      ],
      // `return this.#refuse(why)` and `() => stop()` are sentences; that their value is void is nobody's business.
      '@typescript-eslint/no-confusing-void-expression': 'off',
      // `while (true)` with a bound inside is honest.
      '@typescript-eslint/no-unnecessary-condition': ['error', { allowConstantLoopConditions: true }],
      // Index signatures are read with brackets (noPropertyAccessFromIndexSignature).
      '@typescript-eslint/dot-notation': ['error', { allowIndexSignaturePropertyAccess: true }],
      // A branded number is a value; deep readonly parameters would be noise in every line.
      '@typescript-eslint/prefer-readonly-parameter-types': 'off',
    },
  },

  // What runs for users.
  {
    files: ['src/**/*.{ts,tsx}'],
    rules: { 'no-restricted-syntax': ['error', ...refusedInSource], 'no-console': 'error' },
  },
  { files: ['src/cli/**/*.ts'], rules: { 'no-console': 'off' } },

  // Rooms where nothing may happen except thinking.
  {
    files: ['src/**/*.ts'],
    ignores: doors,
    rules: {
      'no-restricted-imports': [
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
        ...worldlyGlobals.map((name) => ({ name, message: 'Time, chance and the world arrive as inputs.' })),
      ],
      'no-restricted-properties': [
        'error',
        { object: 'Math', property: 'random', message: 'Take a seeded Prng.' },
        { object: 'Buffer', property: 'allocUnsafe', message: 'Old memory must not leak onto the wire.' },
        { object: 'Buffer', property: 'allocUnsafeSlow', message: 'Old memory must not leak onto the wire.' },
      ],
      'no-restricted-syntax': ['error', ...refusedInPureRooms],
    },
  },
  // It keeps a count that only another thread reads. Passing that on would add a parameter to every function with a loop.
  { files: ['src/common/progress.ts'], rules: { 'no-restricted-syntax': ['error', ...refusedEverywhere] } },

  // Imports between folders go one way.
  {
    files: ['src/**/*.{ts,tsx}'],
    plugins: {
      order: { rules: { src: importOrder('src', USES), redis: importOrder('src/redis', REDIS_USES) } },
    },
    rules: {
      'order/src': 'error',
      'order/redis': 'error',
      // The rule has its other name here, so that it does not replace the list above.
      '@typescript-eslint/no-restricted-imports': [
        'error',
        {
          patterns: [
            { group: ['**/test/**'], message: 'Nothing in src knows that it is tested or simulated.' },
          ],
        },
      ],
    },
  },

  // Tests: describe is one long function by nature, and a test may look at things sideways. Running one shows more than
  // its types would, and to know the types of all tests takes the linter as long as all the rest.
  {
    files: ['test/**/*.ts'],
    extends: [tseslint.configs.disableTypeChecked],
    rules: {
      'max-lines-per-function': 'off',
      'no-restricted-syntax': ['error', ...refusedInTests],
      '@typescript-eslint/no-empty-function': 'off',
      '@typescript-eslint/no-unused-expressions': 'off',
    },
  },
  // A unit test has no sleep, no port and no file.
  {
    files: ['test/**/*.test.ts'],
    ignores: [...worldlyTests, 'test/tidy.test.ts'],
    rules: {
      'no-restricted-imports': [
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

  { files: ['**/*.js'], extends: [tseslint.configs.disableTypeChecked] },
  // A configuration file is read by its tool, which asks for a default export.
  { files: ['*.js', 'test/runner/reporter.ts'], rules: { 'no-restricted-syntax': 'off' } },
);
