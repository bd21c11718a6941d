/**
 * Checks that servers keep their standard input, output and error. A library that closes a descriptor which it does not
 * own mostly hits one of these, and the next file or socket then takes its number.
 *
 * The check covers each of our programs below this process, whoever has started it. It runs when a program is started
 * or signalled, and after each test; `mochaHooks` fails the run at its end.
 */
import { readFileSync, readlinkSync } from 'node:fs';

import { codeOf } from '../../../src/common/util/thrown.ts';

const CLOSED = 'closed';
const IS_PROGRAM = /^[^\0 ]*node[\0 ].*(main\.js|-server)\b/s;

/** What each program had open when it was first seen, by its pid and command line. */
const firstSeen = new Map<string, string>();
const complaints = new Set<string>();

/** Undefined if the process or the descriptor is gone, the process is another user's, or this is not Linux. */
function unlessGone(read: () => string): string | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES'].includes(codeOf(error) ?? '')) return undefined;
    throw error;
  }
}

const textOf = (pid: number, file: string): string =>
  unlessGone(() => readFileSync(`/proc/${pid}/${file}`, 'latin1')) ?? '';

export const standardFilesOf = (pid: number): readonly string[] =>
  [0, 1, 2].map((descriptor) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${descriptor}`)) ?? CLOSED);

function checkProgram(pid: number, command: string): void {
  const files = standardFilesOf(pid).join(', ');
  // A process that ends loses its executable before its descriptors.
  if (unlessGone(() => readlinkSync(`/proc/${pid}/exe`)) === undefined) return;
  const name = `${pid} (${command.replaceAll('\0', ' ').trim()})`;
  const first = firstSeen.get(name) ?? files;
  firstSeen.set(name, first);
  if (files !== first || files.includes(CLOSED))
    complaints.add(`descriptors 0 to 2 of process ${name} were ${first}, and are ${files}`);
}

/** Checks a process, and all below it. */
export function checkDescriptors(pid: number, parentCommand?: string): void {
  const command = textOf(pid, 'cmdline');
  // Between fork and exec, a child has its parent's command line, and changes its descriptors.
  if (command !== parentCommand && IS_PROGRAM.test(command)) checkProgram(pid, command);
  for (const child of textOf(pid, `task/${pid}/children`).match(/\d+/g) ?? [])
    checkDescriptors(Number(child), command);
}

export const mochaHooks = {
  afterEach: (): void => checkDescriptors(process.pid),
  afterAll(): void {
    checkDescriptors(process.pid);
    if (complaints.size > 0) throw new Error([...complaints].join('\n'));
  },
};
