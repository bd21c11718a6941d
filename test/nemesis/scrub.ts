/** A scrub that comes round often, so that a trial need not wait long to know that damage has had its chance to be found. */
import { type ProgramName, programFile } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';

const OPTION = '--scrub-interval';

/** None for a program without a scrub, such as that of an earlier release. */
export async function scrubOptionsOf(program: ProgramName, intervalMs: number): Promise<readonly string[]> {
  const help = await toolOutput(process.execPath, [programFile(program), '--help']);
  return help.includes(OPTION) ? [OPTION, `${intervalMs}`] : [];
}
