/** How long the conductor and the owners wait for each other (protocol, Y3 and Y6). */

const PATIENCE_MS_MAX = 8_000;

/**
 * Giving a round up loses all its work. So a silent peer is awaited for as long as the round has lasted, and at least for
 * `usualMs`.
 */
export const patienceMsOf = (roundMs: number, usualMs: number): number =>
  Math.min(PATIENCE_MS_MAX, Math.max(roundMs, usualMs));
