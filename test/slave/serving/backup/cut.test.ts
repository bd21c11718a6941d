/** What a backup reads of the partitions that a cut has fixed (A12). */
import { expect } from 'chai';
import fc from 'fast-check';

import { key } from '../../../../src/common/ids.ts';
import { checkpointSome } from '../../../../src/slave/replication/checkpointer.ts';
import { dataKey } from '../../../../src/slave/log/store-layout.ts';
import { noteCut } from '../../../../src/slave/serving/backup/cut.ts';
import { replicaAt } from '../../../../src/slave/state.ts';
import { pageOf } from '../../../../src/transfer/snapshot/snapshot-commands.ts';
import { pagesOf } from '../../../../src/transfer/snapshot/snapshot-pages.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { configuration, K1, K2 } from '../../../support/fakes/slave-bench.ts';

const BACKUP = '0123456789abcdef';

class Backup {
  readonly scene = new ServingScene();
  readonly bench = this.scene.bench;
  name = '';

  say = (line: string): string => this.scene.say(line).join('|');

  /** `checkpoint` finishes one, and `freeze` only begins one. */
  run(...lines: readonly string[]): this {
    for (const line of lines)
      if (line === 'checkpoint') this.bench.fill();
      else if (line === 'freeze') checkpointSome([this.bench.replica], this.bench.state.host);
      else this.say(line);
    return this;
  }

  open(): this {
    this.name = this.say(`PIAZZA SNAPSHOT OPEN 0 ${BACKUP}`).replace(/^\$\d+ /, '');
    return this;
  }

  cut(): number {
    expect(noteCut(this.bench.state, this.bench.replica, BACKUP)).to.equal(undefined);
    return this.bench.replica.committed;
  }

  take = (seq: number): string => this.say(`PIAZZA SNAPSHOT TAKE 0 ${this.name} 0 ${seq}`);

  /** The first page, as keys and values. */
  read = (): string =>
    this.say(`PIAZZA SNAPSHOT READ 0 ${this.name} 0`)
      .replace(/[*$:]-?\d+ ?/g, '')
      .trim();

  /** The records of all pages and databases. */
  async records() {
    const read = async (_, name, from, database) => {
      let reply;
      const args = ['READ', '0', name, ...from].map((arg) => Buffer.from(arg));
      this.scene.slave.snapshots.take({ context: { database }, reply: (given) => (reply = given) }, args);
      if (reply.text !== 'WAIT') return pageOf(reply);
      this.scene.say();
      return read(_, name, from, database);
    };
    const found = [];
    for await (const page of pagesOf({ commands: { read }, index: 0, partitions: 2, name: this.name }))
      found.push(...page);
    return found;
  }
}

const names = fc.constantFrom('{f}a', '{f}b', '{f}c', K1, K2, `{f}${'long'.repeat(300)}`);
const ELEMENTS = Array.from({ length: 30 }, (_, index) => `${index}`.padEnd(800, '.')).join(' ');
const lines = fc.array(
  fc.oneof(
    fc.tuple(names, fc.nat(9)).map(([name, value]) => `SET ${name} ${value}`),
    fc.constantFrom(`SETRANGE {f}a 600000 x`, `SETRANGE {f}b 600000 x`),
    names.map((name) => `DEL ${name}`),
    names.map((name) => `RPUSH ${name} ${ELEMENTS}`),
    names.map((name) => `LPOP ${name} 20`),
    fc.constantFrom('checkpoint', 'freeze'),
    fc.constantFrom('SELECT 0', 'SELECT 3', 'FLUSHALL'),
  ),
  { maxLength: 14, size: 'max' },
);

describe('a partition that a cut has fixed', () => {
  it('is read as it was, whatever was stored before, and is written or stored afterwards', async () => {
    await fc.assert(
      fc.asyncProperty(lines, lines, fc.boolean(), async (before, after, isStoring) => {
        const backup = new Backup().run(...before).open();
        const seq = backup.run(isStoring ? 'freeze' : 'PING').cut();
        backup.run(...after);
        expect(backup.take(seq)).to.equal('+TAKEN');
        const stopped = new Backup().run(...before).open();
        expect(await backup.records()).to.deep.equal(await stopped.records());
      }),
    );
  });

  it('has the later of its two memtables, and needs no checkpoint', () => {
    const backup = new Backup().run(`SET ${K1} stored`, `SET ${K2} stored`, 'checkpoint').open();
    backup.run(`SET ${K1} frozen`, `DEL ${K2}`);
    const { memtables } = backup.bench.replica.table;
    memtables.freeze();
    const seq = backup.run(`SET ${K1} active`).cut();
    expect([backup.say(`SET ${K1} late`), backup.take(seq), backup.read()]).to.deep.equal([
      '+OK',
      '+TAKEN',
      `${K1} active`,
    ]);
  });

  it('ends a page after a bounded number of bytes, although their keys are deleted', () => {
    const large = ['{f}1', '{f}2', '{f}3'].map((name) => `SET ${name} ${'x'.repeat(600_000)}`);
    const backup = new Backup().run(...large, 'SET {f}4 kept', 'checkpoint', 'DEL {f}1 {f}2 {f}3').open();
    backup.take(backup.cut());
    expect(backup.read()).to.equal('{f}1');
  });

  it('counts as of the last cut before TAKE, and only at the position that the backup names', () => {
    const backup = new Backup().run(`SET ${K1} first`).open();
    const first = backup.cut();
    const second = backup.run(`SET ${K1} second`, 'checkpoint').cut();
    expect([backup.take(first), backup.take(second)]).to.deep.equal(['+GONE', '+TAKEN']);
    backup.run(`SET ${K1} third`).cut();
    expect([backup.take(second), backup.read()]).to.deep.equal(['+TAKEN', `${K1} second`]);
  });

  it('is not taken at a slave that the cut has not reached', () => {
    const backup = new Backup();
    const seq = backup.cut();
    expect(backup.open().take(seq)).to.equal('+GONE');
    for (const rest of ['', '0', '0 x', '7 0'])
      expect(backup.say(`PIAZZA SNAPSHOT TAKE 0 ${backup.name} ${rest}`.trim())).to.match(/^-ERR syntax/);
  });

  it('has what a checkpoint has stored since another partition was fixed', () => {
    const backup = new Backup().open();
    const { state } = backup.bench;
    noteCut(state, replicaAt(state, 1), BACKUP);
    backup.take(backup.run(`SET ${K1} stored`, 'checkpoint').cut());
    expect(backup.read()).to.equal(`${K1} stored`);
  });

  it('fails a cut that would need too many snapshots of the store, and serves the next', () => {
    const backup = new Backup().open();
    const { state } = backup.bench;
    const replies = [1, 2, 3, 4, 5].map((index) => noteCut(state, replicaAt(state, index), BACKUP)?.text);
    expect(replies.findIndex((text) => text?.startsWith('TRYAGAIN'))).to.equal(4);
    expect(backup.take(backup.cut())).to.equal('+TAKEN');
  });

  it('is still read after a handover', () => {
    const backup = new Backup().run(`SET ${K1} x`).open();
    backup.take(backup.cut());
    backup.bench.fence(9);
    backup.bench.announce(configuration(9, 'b'));
    backup.bench.persist();
    expect(backup.read()).to.equal(`${K1} x`);
  });

  it('is refused if the store has lost a record, even one that a memtable hides', () => {
    const backup = new Backup().run(`SET ${K1} x`, `SET ${K2} x`, 'checkpoint', `SET ${K1} y`).open();
    const { state, replica } = backup.bench;
    const lost = dataKey(replica.table.id, key(Buffer.from(K1)));
    state.host.tables.commit([{ kind: 'delete', key: lost }], () => undefined);
    backup.bench.persist();
    backup.take(backup.cut());
    expect(backup.read()).to.match(/^-DAMAGED/);
    expect(state.host.damage?.why).to.include('its checkpoint record says 2');
  });

  it('is released when its backup has vanished', () => {
    const backup = new Backup().run(`SET ${K1} x`).open();
    const { active } = backup.bench.replica.table.memtables;
    const released = [];
    active.unpin = (pin) => released.push(pin);
    const seq = backup.cut();
    backup.bench.wait(60_000);
    backup.scene.slave.review();
    expect([released.length, backup.bench.state.cuts.size, backup.take(seq)]).to.deep.equal([1, 0, '+GONE']);
  });
});
