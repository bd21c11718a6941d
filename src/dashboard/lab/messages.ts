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
  /** Whether everything happens that this seed draws: faults, clients, bad weather. */
  readonly hasFaults: boolean;
  /** Whatever is left out is drawn from the seed, too. */
  readonly replication?: string | undefined;
  /** Coordination servers. The page shows the one that leads. */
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
  /** A kind of fault, or `start`: a slave that was killed; or `write` or `read`: of a key, which is traced. */
  readonly kind: string;
  /** The number of a slave. For `write` and `read`, 0 is the owner of the key. */
  readonly slave: number;
}

export type Question =
  | { readonly kind: 'open'; readonly setup: Setup; readonly deeds: readonly Deed[] }
  | { readonly kind: 'do'; readonly deed: Deed }
  /** Runs until then, or until the traced command is answered. It may stop earlier, to remain responsive. */
  | { readonly kind: 'run'; readonly to: number; readonly untilAnswered?: boolean }
  /** Runs a seed from beginning to end, and tells only its story. */
  | { readonly kind: 'story'; readonly seed: number };

export interface Told {
  /** The time that it has reached. */
  readonly at: number;
  /** What the coordination server knows, as the dashboard is told. */
  readonly moments: readonly Moment[];
  /** What is true, whether anybody knows it yet or not: by name, `up`, `down`, `paused` or `cut off`. */
  readonly truth: Readonly<Record<string, string>>;
  /** What was done to the cluster since the last answer, by the user or by the seed. */
  readonly faults: readonly Fault[];
  readonly trail?: Trail | undefined;
  /** An invariant does not hold, or clients saw what cannot be. The run ends there. */
  readonly broken?: { readonly at: number; readonly why: string } | undefined;
  /** The whole run of this seed is over. */
  readonly isOver: boolean;
  readonly story?: readonly string[];
}

export interface Fault {
  readonly at: number;
  readonly text: string;
}

/** The way of one command: every message and every disk until it was answered. */
export interface Trail {
  readonly command: string;
  readonly replication: string;
  readonly partition: number;
  readonly began: number;
  /** The client, the slave that was asked, and the others that hold the partition. */
  readonly lanes: readonly string[];
  readonly steps: readonly Step[];
  readonly disks: readonly { readonly at: number; readonly slave: string }[];
  /** Undefined until it is there. */
  readonly answer: { readonly at: number; readonly text: string } | undefined;
}

export interface Step {
  readonly at: number;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  /** Undefined if it has not arrived. */
  readonly arrived: number | undefined;
}

export const CLIENT = 'client';
export const COORDINATION = 'coordination server';
