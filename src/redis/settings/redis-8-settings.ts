/** The settings that are new in Redis 8 and its standard modules, as far as Piazza does not follow them. */
import { MODULE_DEFAULTS, type ModuleDefault, plainSetting } from '../datatypes/module-defaults.ts';
import { integer, oneOf, type Reader, size, yesOrNo } from './setting-values.ts';

type Idle = readonly [name: string, preset: string, read: Reader];
type Fixed = readonly [name: string, value: string, read: Reader, refusal: string];

/** Makes rows of a text of `name=default` words. */
const rowsOf = (read: Reader, text: string): readonly Idle[] =>
  text
    .trim()
    .split(/\s+/)
    .map((word) => {
      const [name = '', preset = ''] = word.split('=');
      return [name, preset, read];
    });

/** Settings that only tune Redis, or belong to commands that Piazza lacks. They have Redis' defaults. */
export const idleOfRedis8: readonly Idle[] = [
  ...rowsOf(
    integer(),
    `
    array-slice-size=4096 array-sparse-kmax=10 array-sparse-kmin=5 lookahead=16 slowlog-entry-max-argc=32
    cf-bucket-size=2 cf-expansion-factor=1 cf-initial-size=1024 cf-max-expansions=32 cf-max-iterations=20
    search-_numeric-ranges-parents=0 search-bg-index-sleep-gap=100 search-fork-gc-clean-threshold=100
    search-fork-gc-retry-interval=5 search-fork-gc-run-interval=30 search-fork-gc-sleep-before-exit=0
    search-gc-scan-size=100 search-max-doctablesize=1000000 search-min-operation-workers=4
    search-min-phonetic-term-len=3 search-threads=20 search-tiered-hnsw-buffer-limit=1024
    search-topology-validation-timeout=30000 search-union-iterator-heap=20 search-vss-max-resize=0
    search-workers-priority-bias-threshold=1 ts-chunk-size-bytes=4096 ts-num-threads=3
    `,
  ),
  ...rowsOf(size(), 'replica-full-sync-buffer-limit=0 slowlog-entry-max-string-len=128'),
  ...rowsOf(
    yesOrNo,
    `
    key-memory-histograms=no vset-force-single-threaded-execution=no
    search-_free-resource-on-thread=yes search-_numeric-compress=no search-_print-profile-clock=yes
    search-_prioritize-intersect-union-children=no search-no-gc=no search-no-mem-pools=no search-partial-indexed-docs=no
    search-raw-docid-encoding=no
    `,
  ),
  ['ts-encoding', 'compressed', oneOf('compressed', 'uncompressed')],
];

/** No value that Piazza accepts is longer. */
const VALUE_BYTES_MAX = 64;

const plain: Reader = (bytes) =>
  bytes.length > VALUE_BYTES_MAX
    ? { why: 'argument is too long' }
    : { value: plainSetting(bytes.toString('latin1')) };

/** The settings of the search module that change results, and of which Piazza has one value. */
export const FIXED_SEARCH_SETTINGS: ReadonlyMap<string, ModuleDefault> = new Map([
  ['search-bm25std-tanh-factor', only('4')],
  ['search-enable-unstable-features', only('no')],
  ['search-monitor-expiration', only('yes')],
  ['search-on-oom', only('fail')],
  ['search-ext-load', { value: '', instead: 'Piazza loads no extensions' }],
  ['search-friso-ini', { value: '', instead: 'Piazza divides Chinese by the dictionary of Node.js' }],
]);

function only(value: string): ModuleDefault {
  return { value, instead: `Piazza supports only ${value}` };
}

export const fixedOfRedis8: readonly Fixed[] = [...FIXED_SEARCH_SETTINGS, ...MODULE_DEFAULTS].map(
  ([name, { value, instead }]) => [name, value, plain, instead],
);
