/** The encodings in which RedisTimeSeries has written a series into a dump. */

export const TYPE_NAME = 'TSDB-TYPE';

/** The first encoding with each of these traits. */
export const ENCODING = {
  options: 1,
  chunks: 2,
  policy: 3,
  overflow: 4,
  alignment: 6,
  withoutResetFlag: 7,
  ignore: 8,
  nan: 9,
} as const;

/** The encoding of Redis 8.6 and 8.8. */
export const LATEST_ENCODING = ENCODING.nan;

/** The bits of a series' options. */
export const OPTION = { uncompressed: 1, compressed: 2 } as const;
