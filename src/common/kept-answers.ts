/** The limits of a partition's reply cache, from which a gateway's retried writes are answered (E7). */

/** A partition keeps at least this many answers, and at most twice as many. `OK` does not count. */
export const ANSWERS_MIN = 512;

/** A longer answer is kept only if its command has removed data, as a pop does. */
export const ANSWER_BYTES_MAX = 1_024;
