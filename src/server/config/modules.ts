/**
 * The `loadmodule` lines for the modules that are built in. Their arguments become the directives that mean the
 * same, and are then followed, passed over or refused like those.
 */
import { TYPE_MODULES } from '../../redis/datatypes/table.ts';
import {
  FIXED_SEARCH_OPTIONS,
  SEARCH_OPTIONS,
  UNLIMITED,
  UNLIMITED_IN_DIRECTIVE,
} from '../../redis/search/options.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';

const GROUPS = ['search', ...TYPE_MODULES.map(({ group }) => group)];

/** The files of the built-in modules, in any folder, and with any version or platform in their names. */
const BUILT_IN_MODULE = new RegExp(
  String.raw`(?:^|/)(?:lib)?(?:re|redis?[-_]?|valkey[-_]?)?(${GROUPS.join('|')})(?:[-.][^/]*)?\.(?:so|dylib)(?:\.\d+)*$`,
  'i',
);

/** The module's group, such as `json` or `search`, if the directive loads a built-in module. */
export const builtInModuleOf = ({ name, args: [file] }: Directive): string | undefined =>
  name === 'loadmodule' ? BUILT_IN_MODULE.exec(file?.toString() ?? '')?.[1]?.toLowerCase() : undefined;

/** The other modules that Redis Stack loads, whether or not a client uses them, and what Piazza lacks without each. */
const SKIPPED_MODULES: ReadonlyMap<string, string> = new Map([
  ['rediscompat', 'MODULE LIST does not show it'],
  ['redisgears', 'TFUNCTION, TFCALL and their triggers are missing, so use FUNCTION and FCALL'],
]);

/** The warning for a line that loads one of Redis Stack's other modules. Undefined for any other line. */
export function skippedModuleWarningOf(directive: Directive): string | undefined {
  if (directive.name !== 'loadmodule') return undefined;
  const [, file, module = ''] =
    /(?:^|\/)((?:lib)?(\w+)\.(?:so|dylib))$/.exec(String(directive.args[0])) ?? [];
  const lack = SKIPPED_MODULES.get(module);
  return lack === undefined ? undefined : complaintAbout(directive, `${file} is not loaded: ${lack}`);
}

/** RediSearch's options whose directive is not `search-` and their own name with dashes. */
const DIRECTIVES: ReadonlyMap<string, string> = new Map([
  ...SEARCH_OPTIONS.map(({ option, directive }) => [option, directive] as const),
  ...FIXED_SEARCH_OPTIONS.map(([option, directive]) => [option, directive] as const),
  ['EXTLOAD', 'search-ext-load'],
  ['FRISOINI', 'search-friso-ini'],
  ['FORKGC_SLEEP_BEFORE_EXIT', 'search-fork-gc-sleep-before-exit'],
  ['GCSCANSIZE', 'search-gc-scan-size'],
  ['MAXDOCTABLESIZE', 'search-max-doctablesize'],
  ['SEARCH_THREADS', 'search-threads'],
  ['SEARCH_IO_THREADS', 'search-io-threads'],
]);

/** The modules whose directives do not begin with their own names. */
const PREFIXES: ReadonlyMap<string, string> = new Map([
  ['bloom', 'bf'],
  ['timeseries', 'ts'],
]);

/** The options that take no value. All of them only tune. */
const FLAGS = ['NOGC', 'NO_MEM_POOLS', 'SAFEMODE', 'CONCURRENT_WRITE_MODE', '--USE-COORDINATOR'];

/** The options that only tune, and have no directive. */
const TUNING = `
  CLUSTER_TIMEOUT FORK_GC_CLEAN_NUMERIC_EMPTY_NODES GC_POLICY INDEX_THREADS MT_MODE OSS_GLOBAL_PASSWORD PARTITIONS
  PRIVILEGED_THREADS_NUM WORKER_THREADS _FORK_GC_CLEAN_NUMERIC_EMPTY_NODES _MAX_RESULTS_TO_UNSORTED_MODE
`
  .trim()
  .split(/\s+/);

/** The directives that the arguments of a built-in module stand for. None for any other line. */
export function moduleSettingsOf(line: Directive): readonly (Directive | Complaint)[] {
  const module = builtInModuleOf(line);
  if (module === undefined) return [];
  const args = line.args.slice(1).map((arg) => arg.toString());
  const found: (Directive | Complaint)[] = [];
  for (let option; (option = args.shift()?.toUpperCase()) !== undefined;) {
    if (FLAGS.includes(option)) {
      if (/^(yes|no|true|false)$/i.test(args[0] ?? '')) args.shift();
      continue;
    }
    const value = args.shift();
    if (value === undefined) return [...found, complaintAbout(line, 'its last option needs a value')];
    if (!TUNING.includes(option)) found.push(directiveOf(line, nameOf(module, option), value));
  }
  return found;
}

function nameOf(module: string, option: string): string {
  const name = option.toLowerCase();
  // Valkey's modules take `--name`, and have the directive `module.name`.
  if (name.startsWith('--')) return `${module}.${name.slice(2)}`;
  const prefix = PREFIXES.get(module);
  if (prefix !== undefined) return prefixed(prefix, name.replaceAll('_', '-'));
  if (DIRECTIVES.has(option) || !name.startsWith(module))
    return DIRECTIVES.get(option) ?? `${module}-${name.replaceAll(/(?<=.)_/g, '-')}`;
  return name;
}

function prefixed(prefix: string, name: string): string {
  if (name === 'expansion') return 'bf-expansion-factor';
  return /^(bf|cf|ts)-/.test(name) ? name : `${prefix}-${name}`;
}

function directiveOf({ line = 'the command line' }: Directive, name: string, value: string): Directive {
  const isUnlimited = name.endsWith('-results') && value === `${UNLIMITED}`;
  const text = isUnlimited ? `${UNLIMITED_IN_DIRECTIVE}` : value;
  return { name, args: [Buffer.from(text)], line: `${line}: loadmodule` };
}
