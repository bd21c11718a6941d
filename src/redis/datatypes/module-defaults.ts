/** The settings of RedisBloom and RedisTimeSeries that shape new keys. Piazza has only their defaults. */

export interface ModuleDefault {
  readonly value: string;
  /** What to do in place of another value. */
  readonly instead: string;
}

const RESERVE = 'create filters with BF.RESERVE or BF.INSERT';
const IGNORE = 'give each series its IGNORE';

export const MODULE_DEFAULTS: ReadonlyMap<string, ModuleDefault> = new Map([
  ['bf-error-rate', { value: '0.01', instead: RESERVE }],
  ['bf-initial-size', { value: '100', instead: RESERVE }],
  ['bf-expansion-factor', { value: '2', instead: RESERVE }],
  ['ts-compaction-policy', { value: '', instead: 'create the rules with TS.CREATERULE' }],
  ['ts-duplicate-policy', { value: 'block', instead: 'give each series its DUPLICATE_POLICY' }],
  ['ts-retention-policy', { value: '0', instead: 'give each series its RETENTION' }],
  ['ts-ignore-max-time-diff', { value: '0', instead: IGNORE }],
  ['ts-ignore-max-val-diff', { value: '0', instead: IGNORE }],
]);

/** A setting's value in lower case, and a decimal without its trailing zeros. */
export const plainSetting = (text: string): string =>
  /^\d+\.\d*$/.test(text) ? `${Number(text)}` : text.toLowerCase();
