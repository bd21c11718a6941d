/** Times in ISO 8601, as people and programs write them. A time without a zone could mean any of many instants. */

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(?:[.,]\d{1,9})?)? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)$/i;

/** The milliseconds since 1970. Undefined if the text has no zone, or is no time since then. */
export function zonedTimeIn(text: string): number | undefined {
  const [, day = '', minute = '', second = ':00', zone = ''] = TIME.exec(text.trim()) ?? [];
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}` : 'Z';
  const time = Date.parse(`${day}T${minute}${second.replace(',', '.')}${offset}`);
  // `Date.parse` accepts dates such as February 30.
  return day !== '' && time >= 0 && new Date(`${day}T00:00Z`).toISOString().startsWith(day)
    ? time
    : undefined;
}
