/** The number of each type in the first byte of its records. These numbers are stored, so none may change or be reused. */
export const RECORD_CODES = {
  hash: 1,
  list: 2,
  set: 3,
  zset: 4,
  stream: 5,
  pagedString: 6,
  json: 7,
  bloom: 8,
  timeSeries: 9,
  vectorSet: 10,
  suggestions: 11,
} as const;
