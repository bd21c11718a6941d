/**
 * FT.CONFIG. The settings are stored in a replicated record, so they are the same on every server and survive a
 * failover. The record has only the options that differ from the server's `search-…` settings when they are set.
 */
import { OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import type { Configured, SearchSettings } from '../../keyspace/configured.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { commandIn, SETTINGS_KEY, store } from '../catalog.ts';
import { searchError, unsupported } from '../errors.ts';
import { DIALECT_MAX, FIXED_SEARCH_OPTIONS, SEARCH_OPTIONS, UNLIMITED } from '../options.ts';
import { SEARCH_SETTINGS_PRESET } from '../settings.ts';
import { type Call, type SearchCommand, argAt } from './call.ts';
import { checkAccess } from './target.ts';

const OPTIONS = new Map(SEARCH_OPTIONS.map((one) => [one.option, one]));

const FIXED = new Map(FIXED_SEARCH_OPTIONS.map(([option, , value]) => [option, value]));

const defaultsOf = ({ configured }: Pick<WriteSet, 'configured'>): SearchSettings =>
  configured?.search ?? SEARCH_SETTINGS_PRESET;

export const settingsOf = ({ host, writeSet }: Call): SearchSettings =>
  host.settings ?? settingsWith(writeSet.find(SETTINGS_KEY)?.value, writeSet.configured);

/** The server's settings, overruled by those in the record of FT.CONFIG. */
export function settingsWith(record: Buffer | undefined, configured: Configured | undefined): SearchSettings {
  return record === undefined
    ? defaultsOf({ configured })
    : { ...defaultsOf({ configured }), ...storedSettingsIn(record) };
}

export function storedSettingsIn(record: Buffer | undefined): Partial<SearchSettings> {
  const args = record === undefined ? [] : commandIn(record);
  const stored: Partial<Record<keyof SearchSettings, number>> = {};
  for (let at = 2; at < args.length; at += 2) {
    const [setting, value] = parsed(String(args[at]), argument(args, at + 1));
    stored[setting] = value;
  }
  return stored;
}

export const ftConfig: SearchCommand = (call) => {
  const action = argAt(call, 1).toUpperCase();
  const name = argAt(call, 2).toUpperCase();
  if (action === 'GET') return get(settingsOf(call), name);
  if (action === 'SET') return set(call, name);
  throw unsupported(`FT.CONFIG ${action}`);
};

function get(settings: SearchSettings, wanted: string): Reply {
  const textOf = (value: number): string => (value === Infinity ? 'unlimited' : `${value}`);
  const all = [
    ...[...OPTIONS].map(([name, { setting }]) => [name, textOf(settings[setting])] as const),
    ...FIXED,
  ];
  const shown = all.filter(([name]) => wanted === '*' || name === wanted);
  return new Pairs(
    shown.map(([name, value]) => [name, Buffer.from(value)]),
    'nested',
  );
}

function set(call: Call, name: string): Reply {
  const { args, writeSet } = call;
  // The settings change the results of every index.
  checkAccess(call, { prefixes: [''] }, 'write');
  const fixed = FIXED.get(name);
  if (args.length < 4) throw searchError('Expected an argument, but none provided');
  if (fixed === argAt(call, 3).toLowerCase()) return OK;
  if (fixed !== undefined) throw unsupported(`${name} other than ${fixed}`);
  const [changed, wanted] = parsed(name, argument(args, 3));
  const stored = storedSettingsIn(writeSet.find(SETTINGS_KEY)?.value);
  const own = wanted === defaultsOf(writeSet)[changed] ? undefined : wanted;
  const argv = SEARCH_OPTIONS.flatMap(({ option, setting }) => {
    const value = setting === changed ? own : stored[setting];
    return value === undefined ? [] : [option, `${value === Infinity ? UNLIMITED : value}`];
  });
  store(writeSet, SETTINGS_KEY, argv.length === 0 ? undefined : ['FT.CONFIG', 'SET', ...argv]);
  return args.length > 4 ? new Simple('EXCESSARGS') : OK;
}

function parsed(name: string, arg: Buffer): readonly [setting: keyof SearchSettings, value: number] {
  const option = OPTIONS.get(name);
  const value = integerOf(arg);
  if (option === undefined) throw searchError('Invalid option');
  if (value === undefined) throw searchError('Could not convert argument to expected type');
  if (value < option.min || value > Number.MAX_SAFE_INTEGER)
    throw searchError('Value is outside acceptable bounds');
  if (option.setting === 'defaultDialect' && value > DIALECT_MAX)
    throw searchError(`Default dialect version cannot be higher than ${DIALECT_MAX}`);
  return [option.setting, value === UNLIMITED ? Infinity : Number(value)];
}
