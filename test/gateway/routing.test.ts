import { expect } from 'chai';

import { checkCommand } from '../../src/redis/commands/check.ts';
import { Failure } from '../../src/common/reply.ts';
import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { planOf, ROUND } from '../../src/gateway/routing.ts';
import { k0, k1, routed, settings, wanted } from '../support/fakes/gateway-world.ts';

describe('routing of a command', () => {
  it('sends a command of one key as the client wrote it', () => {
    const found = wanted('SET', k1, 'v');
    expect(found).to.deep.include({ kind: 'single', write: true, partition: 1 });
    expect(found.kind === 'single' && found.bytes.toString()).to.equal(
      `*3\r\n$3\r\nSET\r\n$2\r\n${k1}\r\n$1\r\nv\r\n`,
    );
  });

  it('does not split keys that lie in one slot', () => {
    expect(wanted('MGET', '{t}a', '{t}b').kind).to.equal('single');
    expect(wanted('MSET', '{t}a', '1', '{t}b', '2')).to.include({ kind: 'single', write: true });
  });

  it('splits by partition, and remembers which key was where', () => {
    const found = wanted('MGET', k0, k1, k0, 'nowhere-near');
    if (found.kind !== 'split') throw new Error(found.kind);
    expect(found.parts.map(({ places }) => places)).to.deep.include.members([[0, 2], [1]]);
    expect(found.parts[0]?.bytes.toString()).to.equal(`*3\r\n$4\r\nMGET\r\n$2\r\n${k0}\r\n$2\r\n${k0}\r\n`);
  });

  it('makes one part for each partition, however many slots it has', () => {
    const found = wanted('EXISTS', ...Array.from({ length: 100 }, (_, index) => `key:${index}`));
    if (found.kind !== 'split') throw new Error(found.kind);
    expect(found.parts).to.have.length(settings.partitions);
  });

  it('leaves to a round what must happen as a whole', () => {
    for (const args of [['MSET', k0, '1', k1, '2'], ['SWAPDB', '0', '1'], ['DBSIZE']])
      expect(routed(...args)).to.equal(ROUND);
  });

  it('lets the command say what is wrong if it names no key', () => {
    expect(routed('LMPOP', '0', 'k', 'LEFT')).to.deep.equal(
      new Failure('ERR numkeys should be greater than 0'),
    );
  });

  it('sends keys of one partition together, whatever their slots', () => {
    const args = ['MSET', k0, '1', k1, '2'].map((arg) => Buffer.from(arg));
    const checked = checkCommand(args);
    if (checked instanceof Failure) throw new Error(checked.text);
    expect(
      planOf(
        1,
        checked.spec,
        { args, raw: encodeCommand(args) },
        { sharding: { partitions: 1 }, database: 0 },
      ),
    ).to.include({
      kind: 'single',
    });
  });

  it('keeps keys of any bytes whole', () => {
    const name = Buffer.from([0, 255, 13, 10]);
    const args = [Buffer.from('EXISTS'), name, Buffer.from(k0)];
    const checked = checkCommand(args);
    if (checked instanceof Failure) throw new Error(checked.text);
    const found = planOf(
      1,
      checked.spec,
      { args, raw: encodeCommand(args) },
      { sharding: settings, database: 0 },
    );
    expect(found).to.include({ kind: 'split' });
    const parts = found instanceof Failure || found.kind !== 'split' ? [] : found.parts;
    expect(parts[0]?.bytes).to.deep.equal(encodeCommand(['EXISTS', name]));
  });
});
