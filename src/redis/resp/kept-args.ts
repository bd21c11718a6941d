/** Copies a command's arguments so that they stay valid after the input buffer is reused. */
import { noteProgress } from '../../common/progress.ts';

export const keptArgs = (args: readonly Buffer[]): readonly Buffer[] =>
  args.map((arg) => {
    noteProgress();
    return Buffer.from(arg);
  });
