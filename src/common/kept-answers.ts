/** Which answers a partition keeps for writes that a gateway sends again (E7). */

/** It keeps at least so many, and at most twice as many. `OK` does not count. */
export const ANSWERS_MIN = 512;

/** Longer answers are kept only if they have taken something away. */
export const ANSWER_BYTES_MAX = 1_024;
