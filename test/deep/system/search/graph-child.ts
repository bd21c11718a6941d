/** Opens and closes a graph in every way that can fail, and prints each outcome with its own standard descriptors. */
import { chmodSync, closeSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { anonymousBytes } from '../../../../src/common/io/resources.ts';
import { codeOf } from '../../../../src/common/util/thrown.ts';
import { UsearchGraphs } from '../../../../src/slave/io/search/graph-library.ts';
import { newIndex } from '../../../../src/slave/io/search/usearch.ts';
import { standardFilesOf } from '../../../support/processes/descriptors.ts';

const COUNT = 17_000;
const OPTIONS = { width: 256, isIp: false, m: 16, efConstruction: 1 };
const NOBODY = 65_534;

const folder = process.argv[2];
const library = new UsearchGraphs(folder, console.error);
const standardFiles = standardFilesOf(process.pid).join();
const outcomes: Record<string, string> = {};

function attempt(name: string, work: () => unknown): void {
  try {
    work();
    outcomes[name] = 'done';
  } catch (error) {
    outcomes[name] = error.name;
  }
  if (standardFilesOf(process.pid).join() !== standardFiles) outcomes[name] = 'a descriptor was closed';
}

const use = (name: string): void => library.open(name, OPTIONS).close();

function withoutDescriptors(work: () => void): void {
  const taken: number[] = [];
  try {
    for (;;) taken.push(openSync('/dev/null', 'r'));
  } catch (error) {
    if (codeOf(error) !== 'EMFILE') throw error;
    work();
  } finally {
    for (const descriptor of taken) closeSync(descriptor);
  }
}

/** Only root can become another user. Everybody else stays the file's owner. */
function asAnotherUser(work: () => void): void {
  const user = process.geteuid();
  if (user === 0) process.seteuid(NOBODY);
  try {
    work();
  } finally {
    process.seteuid(user);
  }
}

const built = newIndex(OPTIONS);
built.save(join(folder, 'no vectors'));
const codes = Int8Array.from({ length: COUNT * OPTIONS.width }, (_, at) => (at * at) % 251);
built.add(
  BigUint64Array.from({ length: COUNT }, (_, at) => BigInt(at)),
  codes,
  1,
);
built.save(join(folder, 'whole'));
const whole = readFileSync(join(folder, 'whole'));

const before = anonymousBytes();
const graph = library.open('whole', OPTIONS);
graph.search(codes.subarray(0, OPTIONS.width), 100);
const openBytes = anonymousBytes() - before;
attempt('closing', () => graph.close());
const closedBytes = anonymousBytes() - before;

attempt('a graph without vectors', () => use('no vectors'));
for (const length of [
  0,
  4,
  1_000,
  100_000,
  8 + codes.length + 10,
  8 + codes.length + 1_000,
  whole.length - 1,
]) {
  writeFileSync(join(folder, 'short'), whole.subarray(0, length));
  attempt(`a file of ${length} bytes`, () => use('short'));
}
writeFileSync(join(folder, 'zeros'), Buffer.alloc(whole.length));
attempt('a file of zeros', () => use('zeros'));
attempt('a folder', () => use('.'));
attempt('opening without a free descriptor', () => withoutDescriptors(() => use('whole')));
const second = library.open('whole', OPTIONS);
attempt('closing without a free descriptor', () => withoutDescriptors(() => second.close()));
chmodSync(folder, 0o755);
chmodSync(join(folder, 'whole'), 0o644);
attempt("another user's file", () => asAnotherUser(() => use('whole')));
chmodSync(join(folder, 'whole'), 0);
attempt('a forbidden file', () => asAnotherUser(() => use('whole')));
rmSync(folder, { recursive: true });
attempt('a deleted folder', () => use('whole'));

console.log(JSON.stringify({ outcomes, count: COUNT, fileBytes: whole.length, openBytes, closedBytes }));
