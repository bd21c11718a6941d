/** The types of a diagnosis' findings. Scripts and alerts read `level` and `check`, so their values must not change. */
import type { ClusterState } from '../../common/message/admin.ts';

/**
 * `error`: something is broken now. `warning`: something is about to break, or applications are affected. `note`: for
 * information only.
 */
export const levels = ['error', 'warning', 'note'] as const;

export type Level = (typeof levels)[number];

export const checks = [
  'quorum',
  'machines',
  'replicas',
  'zones',
  'partitions',
  'ports',
  'udp',
  'network',
  'dns',
  'password',
  'certificates',
  'versions',
  'clocks',
  'disk',
  'damage',
  'fsync',
  'busy',
  'memory',
  'maxmemory',
  'indexes',
  'backups',
  'archive',
  'loading',
  'move',
  'pause',
  'users',
  'locks',
  'rounds',
  'crossslot',
  'unknown-commands',
  'undone-scripts',
  'errors',
  'reports',
] as const;

export type Check = (typeof checks)[number];

export type Condition = ClusterState | 'read-only' | 'starting' | 'unknown';

/** How clients are affected: a one-word `condition`, and a sentence that describes the `effect`. */
export interface Impact {
  readonly condition: Condition;
  readonly effect: string;
}

export interface Finding {
  readonly level: Level;
  readonly check: Check;
  /** A description of the problem. */
  readonly text: string;
  /** What to do. */
  readonly advice: string;
  /** The machine that is to blame, named as in `Status.machines`. */
  readonly machine?: string;
  /** Set only if the problem makes commands fail. */
  readonly impact?: Impact;
}

export const isProblem = ({ level }: Finding): boolean => level !== 'note';

export const stopsWrites = (impact: Impact | undefined): boolean =>
  impact?.condition === 'read-only' || impact?.condition === 'unavailable';

const LISTED_MAX = 5;

export function listed(items: readonly string[]): string {
  const more = items.length - LISTED_MAX;
  return `${items.slice(0, LISTED_MAX).join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
