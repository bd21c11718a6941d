/**
 * Carries the origin of an error from a slave to a gateway (protocol, L3). An error that a user has worded travels
 * as a RESP3 bulk error, a form that no text can imitate.
 */
import { Failure } from '../../common/reply.ts';
import { SIGN } from './sign.ts';

const LF = 0x0a;

export const encodeUsersError = ({ text }: Failure): Buffer =>
  Buffer.from(`!${Buffer.byteLength(text)}\r\n${text}\r\n`);

/** Decodes an error that a user has worded, from a bulk error or a simple one. */
export function usersErrorIn(raw: Buffer): Failure {
  const from = raw[0] === SIGN.bulkError ? raw.indexOf(LF) + 1 : 1;
  return new Failure(raw.toString('utf8', from, raw.length - 2), 'ordinary', 'user');
}
