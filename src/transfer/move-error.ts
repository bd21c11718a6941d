/** The error for a move that cannot continue, or cannot carry out an operator's command. The message is one line. */
import { RefusedError } from '../client/errors.ts';

export const moveError = (message: string): RefusedError => new RefusedError('ERR', message);
