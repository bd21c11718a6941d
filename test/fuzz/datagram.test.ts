import { expect } from 'chai';
import fc from 'fast-check';

import {
  DATAGRAM_BYTES_MAX,
  decodeHeartbeat,
  decodeHeartbeatReply,
  encodeHeartbeat,
  encodeHeartbeatReply,
} from '../../src/common/wire/datagram.ts';
import { replies, heartbeats } from '../support/datagrams.ts';

/** Any bytes; and, because those hardly ever pass the magic, good datagrams that were cut, spoiled or lengthened. */
const whole = fc.oneof(heartbeats.map(encodeHeartbeat), replies.map(encodeHeartbeatReply));
const noise = fc.uint8Array({ maxLength: 1_400 }).map((bytes) => Buffer.from(bytes));
const damage = fc.record({ at: fc.nat({ max: DATAGRAM_BYTES_MAX }), byte: fc.nat({ max: 255 }) });
const damaged = fc
  .tuple(whole, fc.array(damage, { maxLength: 4 }), fc.nat({ max: 300 }), fc.boolean())
  .map(([bytes, damages, length, isLonger]) => {
    const spoiled = Buffer.from(bytes);
    for (const { at, byte } of damages) spoiled[at % spoiled.length] = byte;
    return isLonger
      ? Buffer.concat([spoiled, Buffer.alloc(length)])
      : spoiled.subarray(0, spoiled.length - length);
  });
const datagrams = fc.oneof(noise, damaged, whole);

describe('the datagram decoders, fed with anything', () => {
  it('give a value or undefined, and what they accept they write again to the bit, up to its end', () => {
    fc.assert(
      fc.property(datagrams, (bytes) => {
        const heartbeat = decodeHeartbeat(bytes);
        const reply = decodeHeartbeatReply(bytes);
        expect(heartbeat === undefined || reply === undefined, 'never both').to.equal(true);
        if (heartbeat) expect(bytes.indexOf(encodeHeartbeat(heartbeat))).to.equal(0);
        if (reply) expect(bytes.indexOf(encodeHeartbeatReply(reply))).to.equal(0);
      }),
    );
  });

  it('refuse every proper beginning of a datagram', () => {
    fc.assert(
      fc.property(whole, fc.nat(), (bytes, pick) => {
        const beginning = bytes.subarray(0, pick % bytes.length);
        expect(decodeHeartbeat(beginning)).to.equal(undefined);
        expect(decodeHeartbeatReply(beginning)).to.equal(undefined);
      }),
    );
  });
});
