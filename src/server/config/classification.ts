/**
 * Classifies config directives. Each falls into exactly one of these groups:
 *
 *     an option of Piazza     port, bind, dir, servers …           `common/config/resolve.ts` checks its value
 *     a setting of Redis      unixsocket, requirepass, user …      `redis-settings.ts`
 *     ignored                 hz, io-threads …                     `other-directives.ts`
 *     a complaint             replicaof, an unknown name, a wrong value
 *
 * Invariant: no error message ("complaint") quotes a password, or any text that could be one.
 */
import { nearest } from '../../common/config/nearest.ts';
import type { FoundValue } from '../../common/config/resolve.ts';
import { CONFIG_OPTION } from '../../common/config/schema.ts';
import { serverSettings } from '../../common/config/server-settings.ts';
import { namesOf, type Setting, isListSetting } from '../../common/config/setting.ts';
import { zoneSetting } from '../../common/config/zone-setting.ts';
import { isName } from '../../common/ids.ts';
import { plainSetting } from '../../redis/datatypes/module-defaults.ts';
import { type Complaint, complaintAbout, type Directive } from './directives.ts';
import { builtInModuleOf, skippedModuleWarningOf } from './modules.ts';
import { passedOver, refused } from './other-directives.ts';
import type { Reader } from '../../redis/settings/setting-values.ts';
import { tunedReaderOf } from '../../redis/settings/settings.ts';
import { tuned } from '../../redis/settings/tuning.ts';
import { isRedisName, readerOf, type RedisName, redisNames } from './redis-settings.ts';
import { levelOf } from '../../redis/settings/loglevel.ts';

export interface Classified {
  /**
   * Piazza's options from the command line (`flags`) and from files (`lines`). They are kept apart because environment
   * variables override files, but not flags.
   */
  readonly flags: Record<string, string | readonly string[]>;
  readonly lines: Map<string, FoundValue>;
  readonly redis: Map<RedisName, { readonly value: string; readonly from: Directive }>;
  readonly users: Directive[];
  /** Runtime settings in their original order, since a value may add to an earlier one. */
  readonly tuned: (readonly [name: string, value: string])[];
  readonly renames: Directive[];
  /** The ignored directives, each with its last value. */
  readonly passedOver: Map<string, string>;
  readonly warnings: string[];
  readonly complaints: Complaint[];
}

const options: ReadonlyMap<string, Setting> = new Map(
  Object.values(serverSettings).flatMap((setting) => namesOf(setting).map((name) => [name, setting])),
);

/** Valkey's names for log formats other than JSON. */
const TEXT_FORMATS = ['legacy', 'logfmt'];

/** The settings of valkey-search that RediSearch has too. */
const VALKEY_NAMES: ReadonlyMap<string, string> = new Map([
  ['search.default-timeout-ms', 'search-timeout'],
  ['search.max-term-expansions', 'search-max-prefix-expansions'],
]);

const withRedisName = (directive: Directive): Directive => ({
  ...directive,
  name: VALKEY_NAMES.get(directive.name) ?? directive.name,
});

const known = [
  ...options.keys(),
  ...redisNames,
  ...tuned.map(([name]) => name),
  ...refused.keys(),
  ...passedOver,
  'min-slaves-to-write',
  'user',
  'rename-command',
  'include',
];

export function classify(directives: readonly (Directive | Complaint)[]): Classified {
  const classified: Classified = {
    flags: {},
    lines: new Map(),
    redis: new Map(),
    users: [],
    tuned: [],
    renames: [],
    passedOver: new Map(),
    warnings: [],
    complaints: [],
  };
  for (const directive of directives) {
    const complaint = typeof directive === 'string' ? directive : take(classified, withRedisName(directive));
    if (complaint !== undefined) classified.complaints.push(complaint);
  }
  return classified;
}

function take(classified: Classified, directive: Directive): Complaint | undefined {
  const { name, line } = directive;
  if (isUnusableZone(directive)) return passOverZone(classified, directive);
  const setting = options.get(name);
  if (setting !== undefined) return takeOption(classified, directive, setting);
  if (name === 'save') return takeSetting(classified, withEarlierPoints(classified, directive), name);
  if (isRedisName(name)) return takeSetting(classified, directive, name);
  const read = tunedReaderOf(name);
  if (read !== undefined) return takeTuned(classified, directive, read);
  if (name === 'min-slaves-to-write') return takeSetting(classified, directive, 'min-replicas-to-write');
  if (name === 'user') classified.users.push(directive);
  else if (name === 'rename-command') classified.renames.push(directive);
  else if (name === CONFIG_OPTION && line === undefined) classified.flags[name] = valueOf(directive);
  else return name === 'loadmodule' ? takeModule(classified, directive) : takeOther(classified, directive);
  return undefined;
}

/** Valkey accepts any text as a zone, and "" for no zone. Piazza must still start with such a file. */
const isUnusableZone = (directive: Directive): boolean =>
  directive.name === zoneSetting.alias && directive.args.length === 1 && !isName(valueOf(directive));

function passOverZone(classified: Classified, directive: Directive): undefined {
  classified.lines.delete(directive.name);
  classified.passedOver.set(directive.name, valueOf(directive));
}

function takeOption(classified: Classified, directive: Directive, setting: Setting): Complaint | undefined {
  const { name, args, line } = directive;
  const isList = isListSetting(setting);
  if (hasComment(directive) || (args.length !== 1 && !isList && name !== 'bind'))
    return wrongCount(directive);
  const typed = valueOf(directive);
  if (isList) {
    const before = line === undefined ? classified.flags[name] : classified.lines.get(name)?.raw;
    setOption(
      classified,
      directive,
      name,
      [...(typeof before === 'string' ? [before] : []), typed.replaceAll(/,? +/g, ',')].join(','),
    );
  } else {
    const value = setting.kind === 'choice' ? typed.toLowerCase() : typed;
    setOption(
      classified,
      directive,
      name,
      name === 'log-format' && TEXT_FORMATS.includes(value) ? 'text' : value,
    );
  }
  return undefined;
}

function setOption(classified: Classified, { name, line }: Directive, option: string, raw: string): void {
  if (line === undefined) classified.flags[option] = raw;
  else classified.lines.set(option, { raw, place: `${line}: ${name}` });
}

function takeSetting(classified: Classified, directive: Directive, name: RedisName): Complaint | undefined {
  const [arg, ...more] = directive.args;
  if (arg === undefined || more.length > 0) return wrongCount(directive);
  const found = readerOf(name)(arg);
  if ('why' in found) return complaintAbout(directive, found.why);
  classified.redis.set(name, { value: found.value, from: directive });
  if (name === 'loglevel') setOption(classified, directive, 'log-level', levelOf(found.value));
  return undefined;
}

function takeTuned(classified: Classified, directive: Directive, read: Reader): Complaint | undefined {
  if (directive.args.length === 0 || hasComment(directive)) return wrongCount(directive);
  const found = read(Buffer.from(valueOf(directive)));
  if ('why' in found) return complaintAbout(directive, found.why);
  classified.tuned.push([directive.name, found.value]);
  return undefined;
}

/** Merges a `save` line with the earlier ones. Save points are cumulative, and `save ""` clears them. */
function withEarlierPoints(classified: Classified, directive: Directive): Directive {
  const points = valueOf(directive);
  const all = points === '' ? '' : `${classified.redis.get('save')?.value ?? ''} ${points}`;
  return { ...directive, args: [Buffer.from(all.trim().replaceAll(/ +/g, ' '))] };
}

function takeModule(classified: Classified, directive: Directive): Complaint | undefined {
  const warning = skippedModuleWarningOf(directive);
  if (warning === undefined) return takeOther(classified, directive);
  classified.warnings.push(warning);
  return undefined;
}

function takeOther(classified: Classified, directive: Directive): Complaint | undefined {
  const { name, args } = directive;
  const refusal = refused.get(name);
  if (refusal === undefined && !passedOver.has(name)) return unknown(directive);
  const isHarmless =
    refusal?.harmless?.includes(plainSetting(valueOf(directive))) ?? builtInModuleOf(directive) !== undefined;
  if (refusal !== undefined && !isHarmless)
    return complaintAbout(directive, `not supported: ${refusal.instead}`);
  if (args.length === 0) return wrongCount(directive);
  classified.passedOver.set(name, valueOf(directive));
  return undefined;
}

/**
 * The error for an unknown directive. A name from a file is not quoted: it may be a password that an editor wrapped
 * onto its own line, or may have a password attached to it.
 */
function unknown({ name, line }: Directive): Complaint {
  if (/^(search|json)[-.][a-z_-]+$/.test(name) && line !== undefined)
    return `${line}: ${name}: not supported: Piazza does not have this setting`;
  const near = nearest(/^[\w-]*/.exec(name)?.[0] ?? '', known);
  const dashes = line === undefined ? '--' : '';
  const hint = near === undefined ? '' : `; did you mean ${dashes}${near}?`;
  if (line === undefined) return `unknown option --${name}${hint}`;
  const shape = /^[\w.-]*$/.test(name)
    ? ''
    : ' (name and value are separated by a plain blank, and comments begin with #)';
  return `${line}: unknown directive${shape}${hint}`;
}

const hasComment = ({ args }: Directive): boolean =>
  args.slice(1).some((arg) => arg.toString().startsWith('#'));

function wrongCount(directive: Directive): Complaint {
  if (directive.args.length === 0) return complaintAbout(directive, 'needs a value');
  const why = hasComment(directive)
    ? 'a comment needs a line of its own'
    : 'a value with blanks needs quotes';
  return complaintAbout(directive, `wrong number of arguments: ${why}`);
}

const valueOf = ({ args }: Directive): string => args.map((arg) => arg.toString()).join(' ');
