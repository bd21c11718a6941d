/**
 * FT.CONFIG. The settings are stored in a replicated record, so they are the same on every server and survive a
 * failover.
 */
import { OK, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { argument } from '../../keyspace/data.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { commandIn, SETTINGS_KEY, store } from '../catalog.ts';
import { searchError, unsupported } from '../errors.ts';
import { SEARCH_SETTINGS_PRESET, type SearchSettings } from '../settings.ts';
import { type Call, type SearchCommand, wordAt } from './call.ts';
import { CURSORS_MAX } from './cursors.ts';
import { checkAccess } from './target.ts';

const UNLIMITED = -1;

const OPTIONS = new Map<string, { readonly setting: keyof SearchSettings; readonly min: number }>([
  ['MINPREFIX', { setting: 'minPrefix', min: 1 }],
  ['MAXSEARCHRESULTS', { setting: 'maxSearchResults', min: UNLIMITED }],
  ['MAXAGGREGATERESULTS', { setting: 'maxAggregateResults', min: UNLIMITED }],
  ['MAXEXPANSIONS', { setting: 'maxPrefixExpansions', min: 1 }],
  ['MAXPREFIXEXPANSIONS', { setting: 'maxPrefixExpansions', min: 1 }],
  ['TIMEOUT', { setting: 'timeoutMs', min: 0 }],
  ['CURSOR_MAX_IDLE', { setting: 'cursorMaxIdleMs', min: 1 }],
  ['DEFAULT_DIALECT', { setting: 'defaultDialect', min: 1 }],
]);

/** RediSearch options for which Piazza supports only one value. */
const FIXED = new Map([
  ['ON_TIMEOUT', 'fail'],
  ['MINSTEMLEN', '4'],
  ['MULTI_TEXT_SLOP', '100'],
  ['INDEX_CURSOR_LIMIT', `${CURSORS_MAX}`],
]);

const DIALECT_MAX = 4;

export function settingsOf(writeSet: WriteSet): SearchSettings {
  const record = writeSet.find(SETTINGS_KEY)?.value;
  if (record === undefined) return SEARCH_SETTINGS_PRESET;
  const words = commandIn(record);
  let settings = SEARCH_SETTINGS_PRESET;
  for (let at = 2; at < words.length; at += 2)
    settings = changed(settings, String(words[at]), argument(words, at + 1));
  return settings;
}

export const ftConfig: SearchCommand = (call) => {
  const action = wordAt(call, 1).toUpperCase();
  const name = wordAt(call, 2).toUpperCase();
  if (action === 'GET') return get(settingsOf(call.writeSet), name);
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
  if (fixed === wordAt(call, 3).toLowerCase()) return OK;
  if (fixed !== undefined) throw unsupported(`${name} other than ${fixed}`);
  const settings = changed(settingsOf(writeSet), name, argument(args, 3));
  const words = [...OPTIONS]
    .filter(([, { setting }]) => settings[setting] !== SEARCH_SETTINGS_PRESET[setting])
    .flatMap(([option, { setting }]) => [
      option,
      `${settings[setting] === Infinity ? UNLIMITED : settings[setting]}`,
    ]);
  store(writeSet, SETTINGS_KEY, words.length === 0 ? undefined : ['FT.CONFIG', 'SET', ...words]);
  return args.length > 4 ? new Simple('EXCESSARGS') : OK;
}

function changed(settings: SearchSettings, name: string, word: Buffer): SearchSettings {
  const option = OPTIONS.get(name);
  const value = integerOf(word);
  if (option === undefined) throw searchError('Invalid option');
  if (value === undefined) throw searchError('Could not convert argument to expected type');
  if (value < option.min || value > Number.MAX_SAFE_INTEGER)
    throw searchError('Value is outside acceptable bounds');
  if (option.setting === 'defaultDialect' && value > DIALECT_MAX)
    throw searchError(`Default dialect version cannot be higher than ${DIALECT_MAX}`);
  return { ...settings, [option.setting]: value === UNLIMITED ? Infinity : Number(value) };
}
