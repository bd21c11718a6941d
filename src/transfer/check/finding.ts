/** Types for the check before a migration (a move): facts about the source and the cluster, and the findings. */
import type { Status } from '../../common/message/admin.ts';

export interface CheckFinding {
  /** An `obstacle` blocks the move. Estimates and past events are never obstacles. */
  readonly severity: 'obstacle' | 'warning' | 'note';
  /** The message, on one line. */
  readonly text: string;
  /** Whether the finding is that something could not be checked. */
  readonly isUnverified?: true;
}

export const notChecked = (text: string): CheckFinding => ({ severity: 'warning', text, isUnverified: true });

export const findingText = ({ severity, text }: CheckFinding): string => `${severity}: ${text}`;

export const hasObstacle = (findings: readonly CheckFinding[]): boolean =>
  findings.some(({ severity }) => severity === 'obstacle');

export interface SourceFacts {
  readonly name: string;
  /** The fields of INFO, with `commandstats`. */
  readonly info: ReadonlyMap<string, string>;
  /** The number of keys in each non-empty database. */
  readonly keyCounts: ReadonlyMap<number, number>;
  readonly modules: readonly string[];
  /** Whether the source replicates scripts instead of their effects. */
  readonly sendsScripts: boolean;
  /** Whether JSON writes create the missing objects along their path there. */
  readonly createsJsonPaths?: boolean;
  /** The settings by which new time series or Bloom filters differ there. */
  readonly otherDefaults?: readonly string[];
}

export interface ClusterFacts {
  readonly status: Status;
  readonly databases: number;
  /** The cluster's `--redis-version`. */
  readonly redisVersion: string;
  /** 0 means no limit. */
  readonly maxmemory: number;
}

/** Sums a field of INFO over all sources. */
export const sumOf = (sources: readonly SourceFacts[], field: string): number =>
  sources.reduce((sum, { info }) => sum + (Number(info.get(field)) || 0), 0);
