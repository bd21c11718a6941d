/** Writes that are taken from the bytes in which they came: they do what all others do, in the same order. */
import { expect } from 'chai';
import fc from 'fast-check';

import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { ELSEWHERE, ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1, K2, K3 } from '../../../support/fakes/slave-bench.ts';

const plain = (...args: readonly string[]): Buffer => encodeCommand(args);

describe('plain writes', () => {
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene();
  });

  const isTaken = (...args: readonly string[]): boolean => scene.takeInPlace(plain(...args)) > 0;

  it('are answered like all others, or are left to them', () => {
    const name = fc.constantFrom(K1, K1, K2, K3, ELSEWHERE, 'x'.repeat(1_025));
    const value = fc.constantFrom('a', 'b'.repeat(200), 'c'.repeat(20_000));
    const command = fc.oneof(
      { weight: 6, arbitrary: fc.tuple(fc.constantFrom('SET', 'set', 'sEt'), name, value) },
      fc.constantFrom(
        ['GET', K1],
        ['SET', K1],
        ['SET', K1, 'x', 'NX'],
        ['APPEND', K2, 'x'],
        ['GEt', K1, 'x'],
      ),
    );
    const pipeline = fc.record({ lines: fc.array(command, { maxLength: 8 }), cut: fc.nat({ max: 30 }) });
    const [one, other] = [scene, new ServingScene()];
    fc.assert(
      fc.property(fc.array(pipeline, { maxLength: 5 }), (pipelines) => {
        for (const { lines, cut } of pipelines) {
          const commands = lines.map((args) => plain(...args));
          const bytes = Buffer.concat(commands);
          let taken = one.takeInPlace(bytes.subarray(0, bytes.length - cut));
          const rest = lines.filter((_, index) => (taken -= commands[index]?.length ?? 0) < 0);
          expect(one.say(...rest.map((args) => args.join(' ')))).to.deep.equal(
            other.say(...lines.map((args) => args.join(' '))),
          );
        }
        const reads = [K1, K2, K3].map((key) => `GET ${key}`);
        expect(one.say(...reads)).to.deep.equal(other.say(...reads));
      }),
      { numRuns: 40 },
    );
  });

  it('are SET with a key and a value, up to the first other command', () => {
    const taken = [plain('SET', K1, 'one'), plain('set', K2, 'two')];
    const bytes = Buffer.concat([...taken, plain('SET', K1, 'x', 'GET'), plain('SET', K1, 'y')]);
    expect(scene.takeInPlace(bytes)).to.equal(Buffer.concat(taken).length);
    expect(scene.say(`GET ${K1}`, `GET ${K2}`)).to.deep.equal(['+OK', '+OK', '$3 one', '$3 two']);
  });

  it('keep their bytes, although others come in the same place', () => {
    const bytes = plain('SET', K1, 'one');
    scene.takeInPlace(bytes);
    bytes.fill('x');
    expect(scene.say(`GET ${K1}`)).to.deep.equal(['+OK', '$3 one']);
  });

  it('are none in a transaction, or while somebody watches or pauses commands', () => {
    const other = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
    const states: readonly (readonly [DispatcherClient, string, string])[] = [
      [scene.client, 'MULTI', 'DISCARD'],
      [scene.client, 'SUBSCRIBE news', 'UNSUBSCRIBE news'],
      [other, 'MONITOR', 'RESET'],
      [other, 'CLIENT PAUSE 1000', 'CLIENT UNPAUSE'],
    ];
    for (const [who, begin, end] of states) {
      who.say(begin);
      expect(isTaken('SET', K1, 'x'), begin).to.equal(false);
      who.say(end);
      expect(isTaken('SET', K1, 'x'), end).to.equal(true);
    }
  });

  it('are none at the port for reads, which says where the owner is', () => {
    const reader = new DispatcherClient(scene.slave.dispatcher, { id: 9, isForReads: true });
    const bytes = plain('SET', K1, 'x');
    const input = { bytes, at: 0, end: bytes.length };
    expect(scene.slave.takeInPlace(reader.connection, input)).to.equal(false);
  });
});
