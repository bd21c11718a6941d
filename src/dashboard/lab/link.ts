/**
 * Encodes a run of the dashboard's cluster simulator (the "laboratory") in a URL, and decodes it.
 *
 *     lab#seed=7&replication=chain&slaves=5&do=crash.2@5000,write.0@5400&at=5600
 *
 * `do` lists the user's actions, each as `kind.slave@time`, and `at` is the time to show. `faults` turns on the seed's
 * random faults, and `find` jumps to the first failure of a correctness check.
 */
import type { Deed, Setup } from './messages.ts';

export interface Run {
  readonly setup: Setup;
  readonly deeds: readonly Deed[];
  /** The time to show, or undefined for the default. */
  readonly at: number | undefined;
  readonly isSearch: boolean;
  /** The build of the simulation for which the link was made. */
  readonly build: string | undefined;
}

export function runOf(hash: string): Run {
  const words = new URLSearchParams(hash.replace(/^#/, ''));
  const text = (name: string): string | undefined => words.get(name) ?? undefined;
  const number = (name: string): number | undefined => {
    const value = Number(text(name) ?? NaN);
    return Number.isFinite(value) && value >= 0 ? value : undefined;
  };
  const setup: Setup = {
    seed: number('seed') ?? 1,
    hasFaults: words.has('faults'),
    replication: text('replication'),
    slaves: number('slaves'),
    copies: number('copies'),
    servers: number('servers'),
    partitions: number('partitions'),
    kinds: text('kinds'),
  };
  const deeds = (text('do') ?? '').split(',').flatMap(deedOf);
  return { setup, deeds, at: number('at'), isSearch: words.has('find'), build: text('build') };
}

/** The default setup: a cluster without faults. */
export const USUAL = { hasFaults: false, replication: 'successor', slaves: 5, copies: 3 };

/** The largest cluster that the laboratory can simulate and show legibly. */
export const SLAVES_MAX = 7;
export const REPLICAS_MAX = 5;

/** Clamps the numbers of slaves and replicas to their limits. */
export function sane(setup: Setup): Setup {
  const within = (count: number | undefined, most: number): number | undefined =>
    count === undefined ? undefined : Math.min(most, Math.max(1, Math.round(count)));
  return { ...setup, slaves: within(setup.slaves, SLAVES_MAX), copies: within(setup.copies, REPLICAS_MAX) };
}

const DEED = /^([a-z-]+)\.(\d+)@([\d.]+)$/;

function deedOf(text: string): readonly Deed[] {
  const [, kind, slave, at] = DEED.exec(text) ?? [];
  return kind === undefined ? [] : [{ kind, slave: Number(slave), at: Number(at) }];
}

export function linkTo({ setup, deeds, at, build }: Omit<Run, 'isSearch'>): string {
  const { seed, hasFaults, replication, servers, slaves, copies, partitions, kinds } = setup;
  const parts = {
    seed,
    faults: hasFaults ? '' : undefined,
    replication,
    servers,
    slaves,
    copies,
    partitions,
    kinds,
    do: deeds.length === 0 ? undefined : deeds.map((deed) => `${deed.kind}.${deed.slave}@${deed.at}`).join(),
    at,
    build,
  };
  const given = Object.entries(parts).filter(([, value]) => value !== undefined);
  return `#${given.map(([name, value]) => (value === '' ? name : `${name}=${value ?? ''}`)).join('&')}`;
}
