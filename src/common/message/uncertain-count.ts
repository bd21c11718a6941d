/** The number of UNCERTAIN errors (write outcome unknown) that a slave has returned, per cause (`common/fault.ts`). */
import { integer, list, record, text } from '../wire/shape.ts';

export interface UncertainCount {
  readonly cause: string;
  readonly count: number;
}

/** The maximum length of the list, far above the number of causes. */
const CAUSES_MAX = 64;

export const uncertainCounts = list(
  record<UncertainCount>({ cause: text(64), count: integer(0, Number.MAX_SAFE_INTEGER) }),
  CAUSES_MAX,
);
