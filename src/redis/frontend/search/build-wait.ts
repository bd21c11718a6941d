/** How long a client's server waits for the owner to build a search index (protocol, Q10 and Q12). */
import { fault } from '../../../common/fault.ts';

export const notReady = fault('TRYAGAIN', 'the index is still being built, or busy with other long queries');

export const BUILD_DEADLINE = { ms: 120_000, error: notReady };
