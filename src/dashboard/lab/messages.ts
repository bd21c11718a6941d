/**
 * What the page of the laboratory and its simulated cluster say to each other.
 *
 *     page ── open, do, run ──► worker
 *          ◄──── Told ─────────
 *
 * The same setup with the same deeds always gives the same run. So going back and doing something else means running
 * again from the start. All times are in simulated milliseconds since then.
 */
import type { Moment } from '../../status/picture.ts';

export interface Setup {
  readonly seed: number;
  /** Whether the seed also generates faults, clients and adverse conditions. */
  readonly hasFaults: boolean;
  /** This and the following options are drawn from the seed if they are omitted. */
  readonly replication?: string | undefined;
  /** The number of coordination servers. The page shows the leader. */
  readonly servers?: number | undefined;
  readonly slaves?: number | undefined;
  readonly copies?: number | undefined;
  readonly partitions?: number | undefined;
  /** Only faults of these kinds, separated by commas. */
  readonly kinds?: string | undefined;
}

/** Something that the user does to the cluster at a certain time. */
export interface Deed {
  readonly at: number;
  /** A kind of fault; `start`, which restarts a killed slave; or `write` or `read`, which runs a traced command. */
  readonly kind: string;
  /** The number of a slave. For `write` and `read`, 0 is the owner of the key. */
  readonly slave: number;
}

export type Question =
  | { readonly kind: 'open'; readonly setup: Setup; readonly deeds: readonly Deed[] }
  | { readonly kind: 'do'; readonly deed: Deed }
  /** Runs until `to`, or until the traced command is answered. The worker may stop earlier, to remain responsive. */
  | { readonly kind: 'run'; readonly to: number; readonly untilAnswered?: boolean }
  /** Runs a seed from beginning to end, and returns only its `story`. */
  | { readonly kind: 'story'; readonly seed: number };

export interface Told {
  /** The time that the simulation has reached. */
  readonly at: number;
  /** What the coordination server knows, as the dashboard is told. */
  readonly moments: readonly Moment[];
  /**
   * The real state of each server by name, whether the cluster has noticed it or not: `up`, `down`, `paused` or `cut
   * off`.
   */
  readonly truth: Readonly<Record<string, string>>;
  /** What was done to the cluster since the last answer, by the user or by the seed. */
  readonly faults: readonly Fault[];
  readonly trail?: Trail | undefined;
  /** Set if an invariant was violated, or clients saw an impossible result. The run ends there. */
  readonly broken?: { readonly at: number; readonly why: string } | undefined;
  /** The whole run of this seed is over. */
  readonly isOver: boolean;
  readonly story?: readonly string[];
}

export interface Fault {
  readonly at: number;
  readonly text: string;
}

/** The trace of one command: every message and every disk write until it was answered. */
export interface Trail {
  readonly command: string;
  readonly replication: string;
  readonly partition: number;
  readonly began: number;
  /** The client, the slave that was asked, and the others that hold the partition. */
  readonly lanes: readonly string[];
  readonly steps: readonly Step[];
  readonly disks: readonly { readonly at: number; readonly slave: string }[];
  /** Undefined until the command is answered. */
  readonly answer: { readonly at: number; readonly text: string } | undefined;
}

export interface Step {
  readonly at: number;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  /** When the message arrived; undefined if it has not. */
  readonly arrived: number | undefined;
}

export const CLIENT = 'client';
export const COORDINATION = 'coordination server';
