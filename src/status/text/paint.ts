/** Terminal colours, and sanitizing of text for a terminal. */

export type Color = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** Colours a text. A numeric `color` is an index into the terminal's 256-colour palette. */
export type Paint = (text: string, color: Color | number) => string;

export const unpainted: Paint = (text) => text;

/** Replaces control characters, so that text from a server or a client cannot inject terminal escape sequences. */
export const printable = (text: string): string => text.replaceAll(/[\x00-\x1f\x7f-\x9f]/g, ' ');
