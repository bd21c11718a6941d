/**
 * Recognizes the configuration of a Redis 8 by a directive that neither Redis 7, Redis Stack nor Valkey has. The
 * arguments of `loadmodule` prove nothing, since Redis Stack takes them too.
 */
import type { Complaint, Directive } from './directives.ts';

/** The settings of the modules, and of the types and features that are new in Redis 8. */
const PREFIXES = /^(search|ts|bf|cf|vset|array|stream-idmp|hash-rdb-load|slowlog-entry)-/;

const NAMES: readonly string[] = `
  aof-load-corrupt-tail-max-size cluster-compatibility-sample-ratio cluster-slot-migration-handoff-max-lag-bytes
  cluster-slot-migration-write-pause-timeout hash-max-template-entries hash-min-template-entries key-memory-histograms
  lazyexpire-nested-arbitrary-keys lookahead repl-rdb-channel replica-full-sync-buffer-limit
`
  .trim()
  .split(/\s+/);

/**
 * The folders in which the packages, the image and the source tree of Redis 8 have its modules. Search and JSON do not
 * count, because Debian has its own, older build of a module in such a folder.
 */
const MODULE_FOLDERS = /(^|\/)(redis\/modules\/+|modules\/(redis\w+)\/)redis(bloom|timeseries)\.so$/;

const isOfRedis8 = ({ name, args }: Directive): boolean =>
  name === 'loadmodule' ? MODULE_FOLDERS.test(String(args[0])) : PREFIXES.test(name) || NAMES.includes(name);

/** Names the first such directive, for the log. */
export function redis8OriginOf(directives: readonly (Directive | Complaint)[]): string | undefined {
  const found = directives.filter((one) => typeof one !== 'string').find(isOfRedis8);
  if (found === undefined) return undefined;
  return found.line === undefined ? `--${found.name}` : `${found.line}: ${found.name}`;
}
