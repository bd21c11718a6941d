/** The limits of a partition's reply cache, from which a gateway's retried writes are answered (E7). */

/** A partition caches at least this many replies, and at most twice as many. Plain `OK` replies are not counted. */
export const REPLIES_MIN = 512;

/**
 * A longer reply is cached only if its command has removed data, as LPOP does, since that data would otherwise be lost.
 */
export const REPLY_BYTES_MAX = 1_024;
