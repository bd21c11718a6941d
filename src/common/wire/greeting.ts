/**
 * The handshake of a link that a server opens to a client port. The greeting's arguments say for whom it is meant: for
 * a server of this protocol, and maybe for one process. Releases from 0.3 on refuse a greeting meant for another.
 */
import { PROTOCOL } from './protocol.ts';

/** The prefix of such an argument. One process is named by its nonce (I18). */
export const MEANT_FOR = 'FOR=';

/** Every greeting has this argument, since a gateway may route by a view that it has stored under another release. */
export const FOR_PROTOCOL = `${MEANT_FOR}protocol-${PROTOCOL}`;

export const OTHER_PROTOCOL = 'ERR this server speaks another protocol';
