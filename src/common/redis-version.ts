/**
 * The version of Redis that INFO, HELLO and scripts name. Clients decide by it which commands they can send, and 8 would promise
 * search.
 */
export const REDIS_VERSION = '7.4.0';

/** The version as a number, with one byte each for major, minor and patch. */
export const REDIS_VERSION_NUMBER = REDIS_VERSION.split('.').reduce(
  (number, part) => number * 256 + Number(part),
  0,
);
