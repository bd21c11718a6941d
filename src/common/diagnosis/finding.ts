/** What `piazza-client doctor` says. Programs read `level` and `check`, so these words must not change. */

/** `error`: it is wrong now. `warning`: it is about to be, or applications suffer. A `note` is worth knowing, and no fault. */
export const levels = ['error', 'warning', 'note'] as const;

export type Level = (typeof levels)[number];

export type Check =
  | 'quorum'
  | 'machines'
  | 'replicas'
  | 'zones'
  | 'ports'
  | 'udp'
  | 'network'
  | 'password'
  | 'certificates'
  | 'versions'
  | 'clocks'
  | 'disk'
  | 'damage'
  | 'fsync'
  | 'memory'
  | 'backups'
  | 'move'
  | 'users'
  | 'crossslot'
  | 'unknown-commands'
  | 'errors'
  | 'reports';

export interface Finding {
  readonly level: Level;
  readonly check: Check;
  /** What is the matter. */
  readonly text: string;
  /** What to do. */
  readonly advice: string;
}

const LISTED_MAX = 5;

export function listed(items: readonly string[]): string {
  const more = items.length - LISTED_MAX;
  return `${items.slice(0, LISTED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
