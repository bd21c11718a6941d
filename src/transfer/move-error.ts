/** A move cannot go on, or cannot do what it was told. The message is one line for the operator. */
import { RefusedError } from '../client/errors.ts';

export const moveError = (message: string): RefusedError => new RefusedError('ERR', message);
