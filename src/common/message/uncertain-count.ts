/** The number of UNCERTAIN errors (write outcome unknown) that a slave has returned, per cause (`common/fault.ts`). */
import { integer, list, record, text, type TypeOf } from '../wire/shape.ts';

/** The maximum length of the list, far above the number of causes. */
const CAUSES_MAX = 64;

const uncertainCount = record({ cause: text(64), count: integer(0, Number.MAX_SAFE_INTEGER) });
export type UncertainCount = TypeOf<typeof uncertainCount>;

export const uncertainCounts = list(uncertainCount, CAUSES_MAX);
