/** Heartbeats and answers of every shape that fits into a datagram, for the laws of the codec. */
import fc from 'fast-check';

import { isName, slaveId, storeId } from '../../src/common/ids.ts';
import { U48_MAX } from '../../src/common/wire/fields.ts';
import type { Heartbeat, HeartbeatReply } from '../../src/common/wire/datagram.ts';

const printable = fc.integer({ min: 0x21, max: 0x7e }).map((code) => String.fromCharCode(code));
const text = fc.string({ unit: printable, minLength: 1, maxLength: 64 });
const slave = fc
  .string({ unit: fc.constantFrom('a', 'Z', '0', '9', '.', '_', '-'), minLength: 1, maxLength: 64 })
  .filter(isName)
  .map(slaveId);
const count = fc.oneof(
  fc.nat(),
  fc.maxSafeNat().map((large) => large % (U48_MAX + 1)),
  fc.constant(U48_MAX),
);

export const heartbeats: fc.Arbitrary<Heartbeat> = fc.record({
  clusterId: text,
  slave,
  store: fc
    .uint8Array({ minLength: 16, maxLength: 16 })
    .map((bytes) => storeId(Buffer.from(bytes).toString('hex'))),
  bootNonce: text,
  sequence: count,
  loopCounter: count,
  loopLagMs: fc.integer({ min: 0, max: 0xffff_ffff }),
  commitHung: fc.boolean(),
  // As many of the longest names as always fit.
  unheard: fc.array(slave, { maxLength: 14 }),
});

export const replies: fc.Arbitrary<HeartbeatReply> = fc.record({
  clusterId: text,
  sequence: count,
  verdict: fc.constantFrom('heard' as const, 'register-afresh' as const),
});
