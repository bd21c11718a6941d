import { expect } from 'chai';

import { misreadBytesIn, misreadsStreams } from '../../../src/transfer/remote/misread-streams.ts';
import { argsOf, Model } from '../../redis/datatypes/model.ts';

describe('streams that some releases misread', () => {
  it('are found in a payload', () => {
    const found = [16_377, 16_378, 16_379, 2_097_146].map((bytes) => {
      const model = new Model();
      model.answer([...argsOf('XADD s 1-1 f'), Buffer.alloc(bytes, 'v')]);
      return misreadBytesIn(model.answer(argsOf('DUMP s')));
    });
    expect(found).to.deep.equal([undefined, 16_378, undefined, 2_097_146]);
  });

  it('concern only the first releases of Redis 8.8 and 8.10, and of Valkey 9.1', () => {
    const among = (name: string, versions: string): readonly string[] =>
      versions.split(' ').filter((one) =>
        misreadsStreams(
          new Map([
            ['redis_version', '7.2.4'],
            [name, one],
          ]),
        ),
      );
    expect(among('redis_version', '7.0.15 8.8.0 8.8.4 8.8.5 8.8.10 8.10.3 8.10.4')).to.deep.equal([
      '8.8.0',
      '8.8.4',
      '8.10.3',
    ]);
    expect(among('valkey_version', '9.0.2 9.1.0 9.1.2 9.1.3')).to.deep.equal(['9.1.0', '9.1.2']);
  });
});
