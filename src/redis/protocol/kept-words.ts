/** Copies a command for later turns of the event loop, in which the buffer that it came in holds something else. */
import { noteProgress } from '../../common/progress.ts';

export const keptWords = (words: readonly Buffer[]): readonly Buffer[] =>
  words.map((word) => {
    noteProgress();
    return Buffer.from(word);
  });
