/** The record by which an interrupted run goes on: for each test file or stage that has passed, a digest of what it has tested. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';

import { digestOf, filesBelow, reachedFrom, reachesOf, textOf } from '../support/source-tree.ts';

/** What the programs and their package are made of. */
export const PRODUCT = ['src', 'build', 'deploy', 'package.json', 'package-lock.json', 'tsconfig.json'];

/** Runs of tests write these files. */
const RECORDS = /\/(durations\.json|failed-seeds\.txt|found\.json)$/;

export const passesIn = (path: string): Readonly<Record<string, string>> =>
  existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};

/** A digest that is undefined takes a pass back. A kill at any moment leaves a whole record. */
export function notePass(path: string, name: string, digest: string | undefined): void {
  writeFileSync(`${path}.new`, JSON.stringify({ ...passesIn(path), [name]: digest }), { flush: true });
  renameSync(`${path}.new`, path);
}

/** A change of the product changes every digest. One of a test, its helpers or the pages that it reads changes only its own. */
export function digestsOf(files: readonly string[]): ReadonlyMap<string, string> {
  const choices = Object.entries(process.env).filter(([name]) =>
    /^(TEST_(SEED|EVERY_CASE|DIST)|FC_)/.test(name),
  );
  // Nothing tells which test reads a fixture, or runs a program in another language.
  const data = filesBelow('test', '').filter((file) => /\.(?!ts$)\w+$/.test(file) && !RECORDS.test(file));
  const product = [process.version, ...choices.sort(), digestOf([...PRODUCT, ...data])].join(' ');
  const tests = new Set(filesBelow('test', '.ts'));
  const next = (file: string): readonly string[] => {
    const fromRoot = textOf(file).match(/(?<=')test\/[\w./-]+\.ts(?=')/g) ?? [];
    return [...reachesOf(file, tests), ...fromRoot.filter((path) => tests.has(path))];
  };
  const digestFor = (file: string): string => {
    const reached = [...reachedFrom([file], next)];
    const pages = reached.some((one) => /\.md['`#]/.test(textOf(one))) ? ['README.md', 'docs'] : [];
    return `${product} ${digestOf([...reached, ...pages])}`;
  };
  return new Map(files.map((file) => [file, digestFor(file)]));
}
