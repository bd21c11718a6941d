/** Formats timestamps for display, in the browser's time zone. */

/** The time in 24-hour form, as in the server's log. */
export const timeOfDay = (at: number): string => new Date(at).toLocaleTimeString('en-GB');

const withDate = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

export const dateAndTime = (at: number): string => withDate.format(at);
