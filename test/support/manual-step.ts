/** Reads a command and its output from the manual, so that a test runs what an operator would. */
import { readFileSync } from 'node:fs';

export interface ManualStep {
  /** The command's arguments, without the program's name. */
  readonly args: readonly string[];
  readonly line: string;
  /** Matches the lines below the command, with any numbers and spacing, and any text in place of `…`. */
  readonly output: RegExp;
}

/**
 * Finds the first command that contains `text`, or else the first that prints it, in a section such as
 * `emergencies.md#Salvage`. `actual` has the test's own arguments for the page's example paths and addresses.
 */
export function manualStep(
  section: string,
  text: string,
  actual: Readonly<Record<string, string | readonly string[]>> = {},
): ManualStep {
  const [page, heading] = section.split('#');
  const body = readFileSync(`docs/${page}`, 'utf8').split(`# ${heading}\n`)[1]?.split('\n#')[0] ?? '';
  const steps = [...body.matchAll(/^ *\$ (.*)\n([^]*?)(?=^ *(?:\$ |```))/gm)];
  const [, line, printed = ''] =
    steps.find(([, command]) => command?.includes(text)) ?? steps.find(([step]) => step.includes(text)) ?? [];
  if (line === undefined) throw new Error(`docs/${section} has no command with "${text}"`);
  const [, ...args] = line.split(' ');
  const unused = Object.keys(actual).find((arg) => !args.includes(arg));
  if (unused !== undefined) throw new Error(`"${line}" in docs/${section} lacks "${unused}"`);
  const pattern = printed
    .trim()
    .replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
    .replaceAll(/(\s*…\s*)+/g, '[^]*')
    .replaceAll(/\d+/g, '\\d+')
    .replaceAll(/\s+/g, '\\s+');
  return { line, args: args.flatMap((arg) => actual[arg] ?? arg), output: new RegExp(pattern) };
}
