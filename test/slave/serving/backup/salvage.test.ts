/** A backup is complete or fails (K5), unless it is to save what is intact (K6). */
import { expect } from 'chai';

import { PAGES } from '../../../../src/common/ids.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { databaseSpan, dataSpan, slotSpan } from '../../../../src/slave/log/store-layout.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1, K2, K3, P } from '../../../support/fakes/slave-bench.ts';
import { hide, scrub, spoil, tamper } from '../../../support/fakes/table-damage.ts';

describe('a backup of the last replica', () => {
  let scene: ServingScene;
  const say = (line: string): string => scene.say(line).join('|');
  const open = (): string => say('PIAZZA SNAPSHOT OPEN 0 0123456789abcdef').replace(/^\$\d+ /, '');
  const read = (name: string, from = '0'): string => say(`PIAZZA SNAPSHOT READ 0 ${name} ${from}`);
  const argsIn = (page: string): readonly string[] =>
    page
      .split(' ')
      .filter((arg) => /^\w/.test(arg))
      .sort();

  function store(...lines: readonly string[]): void {
    scene.say(...lines);
    scene.bench.fill();
  }

  function losePage(): void {
    const { from, to } = databaseSpan(P, PAGES);
    for (const { key } of scene.bench.tables.range(from, to, { records: 1, bytes: 0 }))
      tamper(scene.bench, { kind: 'delete', key });
  }

  function salvage(): readonly string[] {
    scrub(scene.bench);
    const name = open();
    expect(say(`PIAZZA SNAPSHOT SALVAGE 0 ${name}`)).to.equal('+SALVAGED');
    return argsIn(read(name));
  }

  beforeEach(() => {
    scene = new ServingScene();
    store(`SET ${K1} one`, `SET ${K2} two`);
  });

  it('fails if a record is hidden', () => {
    hide(scene.bench, K1);
    expect(read(open())).to.match(/^-DAMAGED /);
  });

  it('fails if damage has moved the first key before the place where its reader begins', () => {
    const { from, to } = dataSpan(P);
    const slot = Math.min(slotOf(K1), slotOf(K2));
    for (const { key, value } of scene.bench.tables.range(from, to, { records: 1, bytes: 0 })) {
      const lower = slotSpan(P, slot - 1, 0).from;
      tamper(scene.bench, { kind: 'delete', key });
      tamper(scene.bench, { kind: 'put', key: Buffer.concat([lower, key.subarray(lower.length)]), value });
    }
    expect(read(open(), `${slot}`)).to.match(/^-DAMAGED /);
  });

  it('fails if a collection lacks a page', () => {
    store(`RPUSH ${K3} ${'element '.repeat(20_000).trim()}`);
    losePage();
    expect(read(open())).to.match(/^-DAMAGED /);
  });

  it('fails in its last database if a record is hidden in the first', () => {
    store(`MOVE ${K2} 3`);
    hide(scene.bench, K1);
    const name = open();
    expect(read(name)).to.equal('*3 $-1 *0 *1 :3');
    say('SELECT 3');
    expect(read(name)).to.match(/^-DAMAGED /);
  });

  it('does not take for damage what its reader repeats or leaves out', () => {
    const [first = K1] = [K1, K2].sort((a, b) => slotOf(a) - slotOf(b));
    expect(argsIn(read(open(), `${slotOf(first)} ${first}`))).to.have.length(2);
    const name = open();
    expect(read(name)).to.equal(read(name));
    expect(scene.bench.state.host.damage).to.equal(undefined);
  });

  it('ends only when the pages behind the last key are counted', () => {
    store(`SETRANGE ${K3} 0 ${'x'.repeat(4_400_000)}`, `APPEND ${K3} x`);
    scene.say(`DEL ${K3}`);
    scene.bench.feed({ kind: 'checkpoint', partitions: [P] });
    scene.bench.persist();
    const name = open();
    const last = /^\*2 \$1 (\w) /.exec(read(name))?.[1] ?? '';
    expect(read(name, `${slotOf(last)} ${last}`)).to.equal('*2 $-1 *0');
  });

  it('salvages what is intact, with the writes that no checkpoint has stored', () => {
    scene.say(`SET ${K3} three`);
    spoil(scene.bench, K1);
    expect(salvage()).to.deep.equal([K2, 'two', K3, 'three'].sort());
  });

  it('salvages nothing of a collection that lacks a page', () => {
    store(`RPUSH ${K3} ${'element '.repeat(20_000).trim()}`);
    losePage();
    expect(salvage()).to.deep.equal([K1, 'one', K2, 'two'].sort());
  });

  it('begins again if it may salvage, and meets the damage first', () => {
    hide(scene.bench, K1);
    const name = open();
    expect([say(`PIAZZA SNAPSHOT SALVAGE 0 ${name}`), read(name)]).to.deep.equal(['+OK', '+GONE']);
  });
});
