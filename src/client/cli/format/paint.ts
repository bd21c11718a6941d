/** Colours text for a terminal. Elsewhere the text stays as it is. */
import { styleText } from 'node:util';

export type Color = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

export type Paint = (text: string, color: Color | number) => string;

/** A number is one of the terminal's 256 colours. */
export const painter = (on: boolean): Paint => {
  if (!on) return (text) => text;
  return (text, color) =>
    typeof color === 'number'
      ? `\x1b[38;5;${color}m${text}\x1b[39m`
      : // Whether there is a terminal was checked before.
        styleText(color, text, { validateStream: false });
};

/** Text from a server or a client must not reach the terminal as an escape sequence. */
export const printable = (text: string): string => text.replaceAll(/[\x00-\x1f\x7f-\x9f]/g, ' ');
