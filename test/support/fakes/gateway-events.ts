/** What may happen around a gateway: clients send and leave, slaves read, refuse and answer, links break, time passes. */
import fc from 'fast-check';

export const SLAVES = ['s1', 's2', 's3'];
/** The second of each is its link for large commands. */
export const LINKS = SLAVES.flatMap((slave) => [slave, `${slave} large`]);
export const PARTITIONS = 3;
export const CLIENTS = 3;

/** What a slave does with the next commands that it reads. */
export type Mood = 'serves' | 'refuses' | 'lacks copies';

export type Event =
  | {
      readonly kind: 'commands';
      readonly client: number;
      readonly shape: readonly (readonly [boolean, number])[];
    }
  | { readonly kind: 'read'; readonly slave: number; readonly count: number; readonly mood: Mood }
  | { readonly kind: 'deliver'; readonly slave: number; readonly count: number }
  | { readonly kind: 'break'; readonly slave: number; readonly readFirst: number; readonly unsent: number }
  | { readonly kind: 'reopen'; readonly slave: number }
  | { readonly kind: 'move'; readonly partition: number; readonly slave: number }
  | { readonly kind: 'tell'; readonly lost: number | undefined }
  | { readonly kind: 'leave'; readonly client: number }
  | { readonly kind: 'pass'; readonly ms: number }
  | AtFollower;

/** On a slave's read link; a slave catches up with what was written to a partition. */
export type AtFollower = { readonly atFollower: true; readonly slave: number } & (
  | { readonly kind: 'read'; readonly count: number; readonly mood: Mood }
  | { readonly kind: 'deliver'; readonly count: number }
  | { readonly kind: 'break' }
  | { readonly kind: 'catch-up'; readonly partition: number; readonly by: number }
);

const slave = fc.nat(SLAVES.length - 1);
const link = fc.nat(LINKS.length - 1);
const place = fc.nat(PARTITIONS - 1);
const count = fc.integer({ min: 1, max: 6 });
const mood = fc.constantFrom<Mood>('serves', 'serves', 'refuses', 'lacks copies');
const shape = fc.array(fc.tuple(fc.boolean(), place), { minLength: 1, maxLength: 6 });

export const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('commands' as const), client: fc.nat(CLIENTS - 1), shape }),
  },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('read' as const), slave: link, count, mood }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('deliver' as const), slave: link, count }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('break' as const),
      slave: link,
      readFirst: fc.nat(4),
      unsent: fc.nat(3),
    }),
  },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('reopen' as const), slave: link }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('leave' as const), client: fc.nat(CLIENTS - 1) }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('move' as const), partition: place, slave }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('tell' as const), lost: fc.constant(undefined) }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('tell' as const), lost: place }) },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.constantFrom(10, 50, 500, 2000) }),
  },
);

/** More of these, where copies answer. */
const atFollower = { atFollower: fc.constant(true as const), slave };

export const eventAtCopies: fc.Arbitrary<Event> = fc.oneof(
  { weight: 36, arbitrary: event },
  { weight: 8, arbitrary: fc.record({ ...atFollower, kind: fc.constant('read' as const), count, mood }) },
  { weight: 8, arbitrary: fc.record({ ...atFollower, kind: fc.constant('deliver' as const), count }) },
  { weight: 2, arbitrary: fc.record({ ...atFollower, kind: fc.constant('break' as const) }) },
  {
    weight: 3,
    arbitrary: fc.record({
      ...atFollower,
      kind: fc.constant('catch-up' as const),
      partition: place,
      by: count,
    }),
  },
);
