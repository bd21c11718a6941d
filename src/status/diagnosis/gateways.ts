/** Findings about dead gateways. They are only notes, since no key and no vote depends on a mere gateway. */
import type { Finding } from './finding.ts';
import { type Observations, whenText } from './observations.ts';

export const gatewayFindings = (seen: Observations): readonly Finding[] =>
  (seen.status.deadGateways ?? []).map(({ address, sinceMs }) => ({
    level: 'note',
    check: 'machines',
    text: `the gateway ${address} died or was cut off ${whenText(seen.now - sinceMs, seen)}`,
    advice: 'start it again, or send its clients to another gateway. This note ends after a day',
  }));
