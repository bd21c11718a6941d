/**
 * The messages between the laboratory (a web page for experiments on a simulated cluster) and the web worker that runs
 * the simulation. The page sends a `Question`, and the worker replies with a `Told`.
 *
 *     page ── open, do, run ──► worker
 *          ◄──── Told ─────────
 *
 * The simulation is deterministic: the same setup and user actions (deeds) always give the same run. To change the
 * past, it is run again from the start. All times are simulated milliseconds since the start.
 */
import type { PictureUpdate } from '../../status/picture.ts';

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
  /** A comma-separated list that restricts the kinds of faults that the seed generates. */
  readonly kinds?: string | undefined;
}

/** Something that the user does to the cluster at a certain time. */
export interface Deed {
  readonly at: number;
  /** A kind of fault; `start`, which restarts a killed slave; or `write` or `read`, which runs a traced command. */
  readonly kind: string;
  /** The number of the target slave. For `write` and `read`, 0 means the key's owner. */
  readonly slave: number;
}

export type Question =
  | { readonly kind: 'open'; readonly setup: Setup; readonly deeds: readonly Deed[] }
  | { readonly kind: 'do'; readonly deed: Deed }
  /** Runs until `to`, or until the traced command is answered. The worker may stop earlier, to remain responsive. */
  | { readonly kind: 'run'; readonly to: number; readonly untilAnswered?: boolean }
  /** Runs a seed from beginning to end, and returns only its textual log (`story`). */
  | { readonly kind: 'story'; readonly seed: number };

export interface Told {
  /** The time that the simulation has reached. */
  readonly at: number;
  /** The coordination server's view of the cluster, as the same updates that a real dashboard receives. */
  readonly moments: readonly PictureUpdate[];
  /**
   * The real state of each server by name, whether the cluster has noticed it or not: `up`, `down`, `paused` or `cut
   * off`.
   */
  readonly truth: Readonly<Record<string, string>>;
  /** The faults that the user or the seed has injected since the worker's previous reply. */
  readonly faults: readonly Fault[];
  readonly trail?: Trail | undefined;
  /** Set if an invariant was violated, or clients saw an impossible result. The run ends there. */
  readonly broken?: { readonly at: number; readonly why: string } | undefined;
  /** Whether the simulation run has ended. */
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
  /** The participants: the client, the slave that received the command, and the partition's other replicas. */
  readonly lanes: readonly string[];
  readonly steps: readonly Step[];
  readonly disks: readonly { readonly at: number; readonly slave: string }[];
  /** The command's reply, or undefined until it has arrived. */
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
