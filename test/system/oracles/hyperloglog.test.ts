/** Random HyperLogLogs have the registers and the counts that they have in Valkey. `HYPERLOGLOGS=1000` tries more. */
import { expect } from 'chai';

import { below, prng } from '../../../src/common/util/prng.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { mergeInto } from '../../../src/redis/datatypes/hyperloglog/encoding.ts';
import { REGISTERS } from '../../../src/redis/datatypes/hyperloglog/registers.ts';
import { argsOf, Model } from '../../redis/datatypes/model.ts';
import { RedisConnection } from '../../support/clients/redis-connection.ts';
import { connected, describeWith, startValkey, valkey9 } from '../../support/processes/real-redis.ts';

const COUNT = Number(process.env['HYPERLOGLOGS'] ?? 50);

const bulkIn = (wire: Buffer): Buffer => wire.subarray(wire.indexOf('\n') + 1, -2);
const registersIn = (wire: Buffer): Buffer => Buffer.from(mergeInto(new Uint8Array(REGISTERS), bulkIn(wire)));

describeWith(valkey9(), 'HyperLogLogs beside a real Valkey', () => {
  it('have the same registers, length and count, also when they are merged', async () => {
    const valkey = await startValkey();
    const connection = new RedisConnection(await connected(valkey.port));
    const [model, random] = [new Model(), prng(1)];
    const element = (): Buffer =>
      Buffer.from(Array.from({ length: below(random, 20) }, () => below(random, 256)));
    const adding = (name: string): readonly Buffer[] => [
      ...argsOf(`PFADD ${name}`),
      ...Array.from({ length: below(random, 2 ** below(random, 14)) }, element),
    ];
    try {
      for (let round = 0; round < COUNT; round += 1) {
        const changes = [argsOf('DEL a b'), adding('a'), adding('a'), adding('b'), argsOf('PFMERGE b a')];
        const batch = [...changes, ...['PFCOUNT a', 'PFCOUNT b', 'STRLEN a', 'GET a', 'GET b'].map(argsOf)];
        const settled = (wire: Buffer, index: number): string =>
          (index < batch.length - 2 ? wire : registersIn(wire)).toString('latin1');
        const ours = batch.map((args) => encodeReply(model.answer(args), 2));
        expect(ours.map(settled)).to.deep.equal((await connection.ask(batch)).map(settled));
      }
    } finally {
      connection.close();
      valkey.stop();
    }
  });
});
