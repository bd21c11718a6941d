/** What an argument on the runner's command line selects: a named set of tests, a folder or a file. */
import { relative } from 'node:path';

import { secondsOf } from './durations.ts';
import { allFiles, isUnit, smokeFiles, tierOf } from './files.ts';

const isGate = (file: string): boolean => tierOf(file) === 'gate';

const isUnitWithin = (file: string, seconds: number): boolean =>
  isGate(file) && isUnit(file) && secondsOf([file]) <= seconds;

/** What `npm test` runs: short unit tests, the core of each protocol's contract, and each program for real. */
const isUsual = (file: string): boolean =>
  isUnitWithin(file, 5) || file.startsWith('test/contract/') || smokeFiles.includes(file);

const SETS: Readonly<Record<string, (file: string) => boolean>> = {
  usual: isUsual,
  rest: (file) => isGate(file) && !isUsual(file),
  gate: isGate,
  deep: (file) => !isGate(file),
  unit: isUnit,
  quick: (file) => isUnitWithin(file, 1),
};

function selectionOf(word: string): (file: string) => boolean {
  if (Object.hasOwn(SETS, word)) return SETS[word];
  const path = relative('', word);
  const has = (file: string): boolean => file === path || file.startsWith(`${path}/`);
  if (allFiles.some(has)) return has;
  throw new Error(
    `"${word}" is no test file, no folder of tests, and none of: ${Object.keys(SETS).join(', ')}`,
  );
}

export function filesFor(words: readonly string[]): readonly string[] {
  const selections = words.map(selectionOf);
  return allFiles.filter((file) => selections.some((has) => has(file)));
}
