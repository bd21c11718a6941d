/** What the files of blocked clients share. */

/**
 * How a blocking command ends. `answered`: with the reply to its last attempt. `dismissed`: without a reply, and the
 * connection closes.
 */
export type Ending = 'answered' | 'timeout' | 'unblocked' | 'dismissed';

/** The delay before a refused attempt is retried, for example while a partition changes owner. */
export const PAUSE_MS = 500;
