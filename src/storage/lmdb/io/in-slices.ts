/** Goes through many keys without holding up the event loop. */
import { setImmediate as nextTurn } from 'node:timers/promises';

import { KeyHeadReader } from '../../integrity/key-heads.ts';

/** To hold so many keys against the index takes about a millisecond. */
const SLICE_KEYS = 8_192;

export async function inSlices(heads: Uint8Array, take: (one: KeyHeadReader) => void): Promise<void> {
  for (let reader = new KeyHeadReader(heads), count = 1; reader.next(); count += 1) {
    take(reader);
    if (count % SLICE_KEYS === 0) await nextTurn();
  }
}
