/**
 * The marker file `OTHER-HISTORY` prevents a start on a data directory whose history has diverged from the cluster's
 * (N6).
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { OTHER_HISTORY } from '../../../common/text/other-history.ts';
import { messageOf } from '../../../common/util/thrown.ts';

const FILE = 'OTHER-HISTORY';

const lineFor = (dir: string): string => `the slave in ${dir} cannot join: ${OTHER_HISTORY}`;

/** Writes the marker file, and returns the error message to exit with. */
export function markOtherHistory(dir: string, why: string): string {
  try {
    writeFileSync(join(dir, FILE), `${why}\n`, { flush: true });
    return `${lineFor(dir)} (${why})`;
  } catch (error) {
    return `${lineFor(dir)}. Do not start it again, since it could not be marked: ${messageOf(error)}`;
  }
}

/** @throws an error for the operator if the directory has the mark. */
export function checkOneHistory(dir: string): void {
  if (existsSync(join(dir, FILE))) throw new Error(lineFor(dir));
}
