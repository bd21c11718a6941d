/** Copies a command's arguments so that they stay valid after the input buffer is reused. */
import { noteProgress } from '../../common/progress.ts';

export const keptWords = (words: readonly Buffer[]): readonly Buffer[] =>
  words.map((word) => {
    noteProgress();
    return Buffer.from(word);
  });
