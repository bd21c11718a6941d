/** Applies a CONFIG REWRITE of a server that has no `redis.conf` (M8). */
import type { SavedSettings } from '../../common/saved-settings.ts';
import { normalFormsOf } from '../../redis/settings/settings.ts';
import type { Shared } from '../membership/order.ts';

/** What earlier rewrites have saved stays, unless it was set again. Only known settings are kept, which bounds them. */
export function withSettings(shared: Shared, change: SavedSettings): Shared {
  const all = [...(shared.settings ?? []), ...change];
  const latest = new Map(normalFormsOf(all.map(({ name, value }) => [name, value])));
  return { ...shared, settings: Array.from(latest, ([name, value]) => ({ name, value })) };
}

export const SETTINGS_TEXT = 'saved the settings with CONFIG REWRITE';
