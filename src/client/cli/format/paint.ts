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
