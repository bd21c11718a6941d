/** The ways in which one machine is sick without being dead. `onset.ts` brings them about. */

/** How long each lasts, at least and at most. Damage lasts until it is healed; its time says when things follow it. */
export const SICKNESS_MS = {
  /** A record of the tables, while the slave runs or while it is stopped. */
  'damaged-table': [1_000, 4_000],
  'damaged-table-at-rest': [1_000, 4_000],
  /** The store notices at its start, and sets the data aside. */
  'damaged-wal': [1_000, 4_000],
  /** Nobody can notice: all machines lose power just behind it. */
  'lost-wal-end': [1_500, 6_000],
  'slow-disk': [3_000, 20_000],
  'hanging-disk': [3_000, 20_000],
  'nearly-full-disk': [3_000, 20_000],
  'all-disks-slow': [8_000, 20_000],
  'lossy-network': [3_000, 20_000],
  'one-way-network': [3_000, 20_000],
  'large-packets-lost': [3_000, 20_000],
  'heartbeats-lost': [3_000, 20_000],
  'clock-ahead': [6_000, 12_000],
  'clock-behind': [6_000, 12_000],
  clone: [3_000, 8_000],
} as const;

export type SicknessKind = keyof typeof SICKNESS_MS;

export const SICKNESSES = Object.keys(SICKNESS_MS) as readonly SicknessKind[]; // The names of the record above.

/** A follower does not lead either, if there is such a machine. */
export const ROLES = ['owner', 'leader', 'follower'] as const;

/** What follows damage. */
export const SEQUELS = ['none', 'reads', 'power-failure', 'crash-of-another'] as const;

export interface Sickness {
  readonly kind: SicknessKind;
  /** What the machine is when it begins. */
  readonly role: (typeof ROLES)[number];
  readonly ms: number;
  /** Undefined: that is left to chance. */
  readonly sequel?: (typeof SEQUELS)[number] | undefined;
}

/** What happens besides, or in which way. */
const CIRCUMSTANCES = [
  'lost-record',
  'changed-record',
  'unreadable-record',
  'damage-then-reads',
  'damage-then-power-failure',
  'damage-then-crash-of-another',
  'damage-set-aside',
  'wrong-clock-then-hand-over',
  'clone-refused',
  'rate-compared',
] as const;

export type Situation = SicknessKind | `sick-${Sickness['role']}` | (typeof CIRCUMSTANCES)[number];

/** What a suite of runs should meet. */
export const SITUATIONS: readonly Situation[] = [
  ...SICKNESSES,
  ...ROLES.map((role) => `sick-${role}` as const),
  ...CIRCUMSTANCES,
];

/**
 * By name, with commas between them; undefined where none is named.
 * @throws Error when one is none.
 */
export const sicknessesNamed = (text: string | undefined): readonly SicknessKind[] | undefined =>
  text?.split(',').map((name) => {
    const kind = SICKNESSES.find((known) => known === name);
    if (kind === undefined) throw new Error(`${name} is no sickness; there are ${SICKNESSES.join(', ')}`);
    return kind;
  });
