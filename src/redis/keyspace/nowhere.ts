/** What a draft lies on where there are no keys: for what may need none. */
import type { Stamp } from '../../common/time.ts';
import { prng } from '../../common/util/prng.ts';
import type { Ground } from './draft.ts';

export const nowhere = (now: Stamp, databases?: number): Ground => ({
  databases,
  random: prng(0),
  find: () => undefined,
  now,
  aheadMs: 0,
});
