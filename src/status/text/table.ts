/** Formats rows as columns, each as wide as its longest cell. */

/** The width of a text on a terminal. Colour codes do not count; wide letters are counted as narrow ones. */
export const widthOf = (text: string): number => text.replaceAll(/\x1b\[[\d;]*m/g, '').length;

const padded = (text: string, width: number): string => text + ' '.repeat(Math.max(0, width - widthOf(text)));

/** Rows as lines, each ending in a newline. */
export function columns(rows: readonly (readonly string[])[]): string {
  const count = Math.max(0, ...rows.map((row) => row.length));
  const widths = Array.from({ length: count }, (_, column) =>
    rows.reduce((widest, row) => Math.max(widest, widthOf(row[column] ?? '')), 0),
  );
  return rows
    .map((row) => row.map((cell, column) => padded(cell, widths[column] ?? 0)).join('  '))
    .map((line) => `${line.trimEnd()}\n`)
    .join('');
}
