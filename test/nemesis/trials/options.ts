/** What the command lines of the trials have in common. A wrong one ends the program with status 2. */

/** The options of `piazza-server` for each kind of cluster. */
export const SHAPES = {
  default: [],
  ring: ['--partitions', '16'],
  raft: ['--replication', 'raft'],
} as const;

export type ShapeName = keyof typeof SHAPES;

export const SHAPE_NAMES = Object.keys(SHAPES) as readonly ShapeName[]; // They are its keys.

function refuse(why: string): never {
  console.error(why);
  process.exit(2);
}

export function wholeOf(option: string, text: string, min = 1): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) < min)
    refuse(`--${option} is a whole number from ${min} on, not "${text}"`);
  return Number(text);
}

export const argOf = <Arg extends string>(option: string, text: string, args: readonly Arg[]): Arg =>
  args.find((arg) => arg === text) ?? refuse(`--${option} takes ${args.join(', ')}, not "${text}"`);

/** Of a list with commas; all, if none is given. */
export const argsOf = <Arg extends string>(
  option: string,
  text: string | undefined,
  args: readonly Arg[],
): readonly Arg[] => text?.split(',').map((one) => argOf(option, one, args)) ?? args;

export const secondsText = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** With columns as wide as their longest cell. */
export function tableOf(rows: readonly (readonly string[])[]): string {
  const widthOf = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const lines = rows.map((row) => row.map((cell, column) => cell.padEnd(widthOf(column))).join('  '));
  return lines.map((line) => line.trimEnd()).join('\n');
}
