/**
 * The keys with which slaves sign their heartbeats: one for each start of a slave, sent to it when it registers.
 *
 * They are derived from a secret in the metadata log. So a coordination server that has just started can check the
 * heartbeats of slaves that have not registered with it yet.
 */
import { createHmac } from 'node:crypto';

import type { Identity } from '../health/heartbeat-tally.ts';

export type KeyOf = (start: Identity) => Buffer;

/** Returns a function that derives the keys from `secret`, a hex string. */
export function heartbeatKeys(secret: string): KeyOf {
  const key = Buffer.from(secret, 'hex');
  return ({ slave, store, bootNonce }) =>
    createHmac('sha256', key)
      .update(JSON.stringify([slave, store, bootNonce]))
      .digest();
}
