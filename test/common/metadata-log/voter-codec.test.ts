import { expect } from 'chai';
import fc from 'fast-check';

import type { VoterReply, MetadataLogPart, Question } from '../../../src/common/metadata-log/voter.ts';
import {
  decodeVoterReply,
  decodeQuestion,
  encodeVoterMessage,
  isVoterMessage,
} from '../../../src/common/metadata-log/voter-codec.ts';
import { encodeControl } from '../../../src/common/message/control-codec.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { pack } from '../../../src/common/wire/plain-msgpack.ts';
import { counts, stores } from '../../support/wire-values.ts';

const kind = <Kind extends string>(arg: Kind): { readonly kind: fc.Arbitrary<Kind> } => ({
  kind: fc.constant(arg),
});
const bytes = fc.uint8Array({ maxLength: 40 }).map((each) => Buffer.from(each));
const positions = fc.record({ term: counts, number: counts });
const lists = fc.array(fc.array(stores, { maxLength: 6 }), { maxLength: 2 });
const marks = fc.record({ term: counts, at: positions, lists, isWhole: fc.boolean() });
const leader = fc.string({ maxLength: 100 });

const keys = bytes.map((rest) => Buffer.concat([Buffer.from('e'), rest]));

const changes: fc.Arbitrary<Change> = fc.oneof(
  fc.record({ ...kind('put'), key: keys, value: bytes }),
  fc.record({ ...kind('delete'), key: keys }),
);
const parts: fc.Arbitrary<MetadataLogPart> = fc.record({
  ...kind('metadata'),
  term: counts,
  leader,
  after: positions,
  at: positions,
  lists,
  isWhole: fc.boolean(),
  changes: fc.array(changes, { maxLength: 5 }),
});

const questions: fc.Arbitrary<Question> = fc.oneof(
  parts,
  fc.record({ ...kind('support'), term: counts, leader }),
  fc.record({ ...kind('fetch'), term: counts }),
  fc.record({ ...kind('sure'), term: counts, number: counts }),
  fc.record({ ...kind('released'), term: counts, at: positions, lists }),
);
const replies: fc.Arbitrary<VoterReply> = fc.oneof(
  parts,
  fc.record({ ...kind('supported'), term: counts, isGiven: fc.boolean(), mark: marks }),
  fc.record({ ...kind('kept'), mark: marks }),
  fc.record({ ...kind('is-sure'), term: counts, number: counts }),
);

const frameOf = (message: Question | VoterReply): Buffer => Buffer.concat(encodeVoterMessage(message));

const damage = fc.record({ at: fc.nat(), byte: fc.nat({ max: 255 }) });
const frames = fc.oneof(questions, replies).map(frameOf);
const damaged = fc.tuple(frames, fc.array(damage, { minLength: 1, maxLength: 3 })).map(([frame, damages]) => {
  for (const { at, byte } of damages) frame[at % frame.length] = byte;
  return frame;
});
/** Well packed, and of any shape. */
const shapes = fc.jsonValue().map((value) => {
  const packed = pack(value);
  const lead = Buffer.from([34, 1, 0, 0, 0, 0]);
  lead.writeUInt32BE(packed.length, 2);
  return Buffer.concat([lead, packed]);
});

describe('the codec between a server and the voters of its metadata log', () => {
  it('brings every question back as it went', () => {
    fc.assert(
      fc.property(questions, (question) => {
        expect(decodeQuestion(frameOf(question))).to.deep.equal(question);
      }),
    );
  });

  it('brings every reply back as it went', () => {
    fc.assert(
      fc.property(replies, (reply) => {
        expect(decodeVoterReply(frameOf(reply))).to.deep.equal(reply);
      }),
    );
  });

  it('gives a message or undefined for any bytes, and a message that it gives comes back', () => {
    fc.assert(
      fc.property(fc.oneof(bytes, shapes, damaged), (frame) => {
        const question = decodeQuestion(frame);
        const reply = decodeVoterReply(frame);
        if (question) expect(decodeQuestion(frameOf(question))).to.deep.equal(question);
        if (reply) expect(decodeVoterReply(frameOf(reply))).to.deep.equal(reply);
      }),
    );
  });

  it('refuses every proper beginning of a frame', () => {
    fc.assert(
      fc.property(frames, fc.nat(), (frame, pick) => {
        const shorter = frame.subarray(0, pick % frame.length);
        expect([decodeQuestion(shorter), decodeVoterReply(shorter)]).to.deep.equal([undefined, undefined]);
      }),
    );
  });

  it('takes neither direction for the other, and no control message for one of its own', () => {
    expect(decodeVoterReply(frameOf({ kind: 'fetch', term: 1 }))).to.equal(undefined);
    expect(decodeQuestion(frameOf({ kind: 'is-sure', term: 1, number: 1 }))).to.equal(undefined);
    const control = encodeControl({ kind: 'leaving' });
    expect([isVoterMessage(control), decodeVoterReply(control)]).to.deep.equal([false, undefined]);
  });

  it('refuses another version', () => {
    const frame = frameOf({ kind: 'fetch', term: 1 });
    frame[1] = 2;
    expect([isVoterMessage(frame), decodeQuestion(frame)]).to.deep.equal([true, undefined]);
  });
});
