/** Starts three hogs and says which: a program that a test kills. */
import { Hogs } from './hogs.ts';

const { pids } = new Hogs('programs', 3);
process.stdout.write(`started ${pids.join(' ')}\n`);
// Until it is killed.
setInterval(() => undefined, 1_000);
