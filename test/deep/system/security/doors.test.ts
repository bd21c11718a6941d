/** Tries every door of `doors-table.ts` with every access and identity, but for the case that the gate has. */
import { ACCESSES, type ShapeName, SHAPES } from '../../../system/security/doors-table.ts';
import { describeDoors } from '../../../system/security/doors-trials.ts';

const ALL = Object.keys(SHAPES) as ShapeName[];

describeDoors(
  ACCESSES.map((access) => [access, ALL.filter((shape) => access !== 'users' || shape !== 'one')]),
);
