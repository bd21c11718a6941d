/**
 * The Redis version that INFO, HELLO and scripts report. Clients infer the available commands from it. Version 8 would
 * make them rely on the search commands, which Piazza has only in part, and only with a single partition.
 */
export const REDIS_VERSION = '7.4.0';

/** The version as a number, with one byte each for major, minor and patch. */
export const REDIS_VERSION_NUMBER = REDIS_VERSION.split('.').reduce(
  (number, part) => number * 256 + Number(part),
  0,
);
