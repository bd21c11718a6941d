/**
 * The datagrams by which `piazza-client doctor` finds out whether UDP reaches a coordination server.
 *
 *     "PZZA" │ u8 version 3 │ u8 kind: 3 request, 4 reply
 *
 * They are not signed, and reveal only that the port is open. A reply is no larger than the request and is never
 * answered, so a spoofed source address can cause neither amplification nor a loop.
 */
export const ECHO_REQUEST = Buffer.from('PZZA\x03\x03', 'latin1');
export const ECHO_REPLY = Buffer.from('PZZA\x03\x04', 'latin1');
