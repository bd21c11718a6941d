/** The command table rows for all string commands. */
import type { Row } from '../row.ts';
import { bitFields } from './bit-fields.ts';
import { bitOperations } from './bit-operations.ts';
import { bits } from './bits.ts';
import { boundedCounter } from './bounded-counter.ts';
import { commonSubsequence } from './common-subsequence.ts';
import { conditionalDeletes } from './conditional-delete.ts';
import { counters } from './counters.ts';
import { strings } from './strings.ts';
import { values } from './values.ts';

export const stringCommands: readonly Row[] = [
  ...values,
  ...conditionalDeletes,
  ...strings,
  ...counters,
  boundedCounter,
  commonSubsequence,
  ...bits,
  ...bitFields,
  bitOperations,
];
