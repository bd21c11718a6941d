/** What texts need to know of a terminal. */

export type Color = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** A number is one of the terminal's 256 colours. */
export type Paint = (text: string, color: Color | number) => string;

export const unpainted: Paint = (text) => text;

/** Text from a server or a client must not reach the terminal as an escape sequence. */
export const printable = (text: string): string => text.replaceAll(/[\x00-\x1f\x7f-\x9f]/g, ' ');
