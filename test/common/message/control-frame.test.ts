import { expect } from 'chai';

import { decodeFromSlave, encodeControl } from '../../../src/common/message/control-codec.ts';
import { controlFrameOf, protocolRefusalOf, TO_SERVER } from '../../../src/common/message/control-frame.ts';
import { unpack } from '../../../src/common/wire/plain-msgpack.ts';
import { PROTOCOL } from '../../../src/common/wire/protocol.ts';

describe('a control frame', () => {
  it('of this protocol is not refused', () => {
    expect(protocolRefusalOf(encodeControl({ kind: 'leaving' }))).to.equal(undefined);
  });

  for (const [protocol, theirs, ours] of [
    [1, 'an earlier', 'a later'],
    [PROTOCOL + 1, 'a later', 'an earlier'],
  ] as const)
    it(`of ${theirs} protocol is not read, and is refused in that protocol`, () => {
      const call = controlFrameOf(TO_SERVER, { kind: 'leaving' }, protocol);
      expect(decodeFromSlave(call)).to.equal(undefined);
      const { why, frame } = protocolRefusalOf(call);
      expect(why).to.include(theirs).and.include('stop all servers');
      expect([...frame.subarray(0, 2)]).to.deep.equal([33, protocol]);
      const refused = unpack(frame.subarray(2)).value;
      expect(refused).to.include({ kind: 'refused', isFinal: false });
      expect(refused.why).to.include(ours).and.include('stop all servers');
    });
});
