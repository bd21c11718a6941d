/** What the check of a move knows of both sides, and what it says. */
import type { Status } from '../../common/message/admin.ts';

export interface CheckFinding {
  /** An `obstacle` keeps the move from beginning. Estimates, and what has only happened in the past, are never one. */
  readonly severity: 'obstacle' | 'warning' | 'note';
  /** One line. */
  readonly text: string;
}

export const findingText = ({ severity, text }: CheckFinding): string => `${severity}: ${text}`;

export const hasObstacle = (findings: readonly CheckFinding[]): boolean =>
  findings.some(({ severity }) => severity === 'obstacle');

export interface SourceFacts {
  readonly name: string;
  /** The fields of INFO, with `commandstats`. */
  readonly info: ReadonlyMap<string, string>;
  /** The number of keys by database, of those that have any. */
  readonly keyCounts: ReadonlyMap<number, number>;
  readonly modules: readonly string[];
  /** Whether it replicates scripts instead of their effects. */
  readonly sendsScripts: boolean;
}

export interface ClusterFacts {
  readonly status: Status;
  readonly databases: number;
  /** 0: there is no bound. */
  readonly maxmemory: number;
}

/** Of a field of INFO in all sources. */
export const sumOf = (sources: readonly SourceFacts[], field: string): number =>
  sources.reduce((sum, { info }) => sum + (Number(info.get(field)) || 0), 0);
