/** Every Redis setting that CONFIG knows at all servers, with its default, its parser, and how long a change lasts. */
import { REQUIREPASS } from './known-passwords.ts';
import type { Reader } from './setting-values.ts';
import { fixed, followed, idle, immutable } from './settings-table.ts';
import { tuned } from './tuning.ts';

/**
 * How long a value from CONFIG SET lasts, unless CONFIG REWRITE has saved it. That decides where the value is kept:
 *
 *     while-running     until all servers are down together       in each server's memory (M7)
 *     until-restarts    until every server has restarted          with the users, in the metadata log (S5)
 *     until-edited      until a server starts with an edit of it  in the metadata log (M8)
 *     fixed             it cannot be set
 */
export type Lifetime = 'while-running' | 'until-restarts' | 'until-edited' | 'fixed';

export interface Setting {
  readonly preset: string;
  readonly lifetime: Lifetime;
  /** Absent if `Settings` cannot set it. */
  readonly read?: Reader;
  /** Why a value other than the current one, or one of `less`, is refused. If absent, any valid value is allowed. */
  readonly refusal?: string;
  readonly less?: readonly string[];
}

const UNTIL_EDITED: readonly string[] = ['maxmemory', 'maxmemory-policy'];

export const SETTINGS: ReadonlyMap<string, Setting> = new Map<string, Setting>([
  [REQUIREPASS, { preset: '', lifetime: 'until-restarts' }],
  ...immutable.map(([name, preset]) => [name, { preset, lifetime: 'fixed' }] as const),
  ...[...idle, ...followed, ...tuned].map(
    ([name, preset, read]) => [name, { preset, read, lifetime: 'while-running' }] as const,
  ),
  ...fixed.map(([name, preset, read, refusal, ...less]) => {
    const lifetime = UNTIL_EDITED.includes(name) ? 'until-edited' : 'while-running';
    return [name, { preset, read, refusal, less, lifetime }] as const;
  }),
]);

export const namesWith = (lifetime: Lifetime): readonly string[] =>
  [...SETTINGS].flatMap(([name, setting]) => (setting.lifetime === lifetime ? [name] : []));
