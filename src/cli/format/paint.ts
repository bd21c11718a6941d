/** Colours text for a terminal. Elsewhere the text stays as it is. */
import { styleText } from 'node:util';

import { type Paint, unpainted } from '../../status/text/paint.ts';

export const painter = (on: boolean): Paint => {
  if (!on) return unpainted;
  return (text, color) =>
    typeof color === 'number'
      ? `\x1b[38;5;${color}m${text}\x1b[39m`
      : // Whether there is a terminal was checked before.
        styleText(color, text, { validateStream: false });
};
