/** Times for people, in their time zone. */

/** As the server's log writes it. */
export const timeOfDay = (at: number): string => new Date(at).toLocaleTimeString('en-GB');

const withDate = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });

export const dateAndTime = (at: number): string => withDate.format(at);
