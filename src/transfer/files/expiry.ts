/**
 * The expiry times in a file to import: milliseconds since 1970, as a number or as digits, or ISO 8601 with a zone.
 *
 * Invariant: a time that has a second plausible meaning is refused, since a wrong guess drops a key or keeps it for ever.
 * Only far times as numbers are taken at their word, because an export writes whatever time a key has.
 */
import { zonedTimeIn } from '../../common/io/zoned-time.ts';

/** As seconds, these numbers are the years 2001 to 5138. */
const SECONDS = { min: 1e9, max: 1e11 };

/** Fewer milliseconds ended before 2002, so no key has them as its time. */
const MS_MIN = 1e12;

/** As microseconds, these numbers are the year 2001 or later. */
const MICROSECONDS_MIN = 1e15;

/** A date without separators, to the day, minute or second. */
const PACKED_DATE = /^20\d\d(0[1-9]|1[0-2])[0-3]\d(\d{4}|\d{6})?$/;

const FORMS = 'write milliseconds since 1970, or a time such as 2030-01-31T12:00:00Z';

/** The milliseconds since 1970, or an error message. */
export function expiryIn(given: unknown): number | string {
  const found = typeof given === 'string' ? expiryInText(given.trim()) : expiryInNumber(given);
  return typeof found === 'number' ? found : `${JSON.stringify(given).slice(0, 40)} ${found}: ${FORMS}`;
}

function expiryInNumber(given: unknown): number | string {
  if (typeof given !== 'number' || given <= 0) return 'is not a time';
  if (given >= SECONDS.min && given < SECONDS.max) return 'seems to be in seconds';
  if (given < MS_MIN) return 'could be a duration or a date';
  return Number.isSafeInteger(given) ? given : 'is too large, or has a fraction';
}

function expiryInText(text: string): number | string {
  if (PACKED_DATE.test(text)) return 'could be a date or a number';
  if (/^\d+(\.\d+)?$/.test(text))
    return Number(text) < MICROSECONDS_MIN ? expiryInNumber(Number(text)) : 'seems to be in a finer unit';
  const time = zonedTimeIn(text);
  if (time !== undefined && time > 0) return time;
  const isLocal = [`${text}Z`, `${text}T00:00Z`].some((zoned) => zonedTimeIn(zoned) !== undefined);
  return isLocal ? 'has no time zone' : 'is not a time in ISO 8601';
}
