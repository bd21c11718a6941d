/** Snapshots of a slave's partitions, as a backup reads them. */
import { expect } from 'chai';

import { PAGES } from '../../../../src/common/ids.ts';
import { databaseOfData, isDataKey } from '../../../../src/slave/log/store-layout.ts';
import { configuration, exchange, K1, K2 } from '../../../support/fakes/slave-bench.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';

const BACKUP = '0123456789abcdef';
const OTHER = '0123456789abcdee';
const OTHERS = [OTHER, '0123456789abcd01', '0123456789abcd02'];

describe('a snapshot of partitions', () => {
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene();
  });

  const say = (line: string): string => scene.say(line).join('|');
  const begin = (backup = BACKUP, partitions = '0'): string => {
    const [first = '', ...others] = partitions.split(' ');
    return say(['PIAZZA SNAPSHOT OPEN', first, backup, ...others].join(' ')).replace(/^\$\d+ /, '');
  };
  const read = (name: string, from = '0', partition = '0'): string => {
    const line = `PIAZZA SNAPSHOT READ ${partition} ${name} ${from}`;
    const reply = say(line);
    return reply === '+WAIT' ? say(line) : reply;
  };
  /** Keys and values in a page. */
  const argsIn = (page: string): string => page.replace(/[*$:]-?\d+ ?/g, '').trim();

  it('shows what was committed when it began, while clients write', () => {
    say(`SET ${K1} before`);
    const name = begin();
    expect(say(`PIAZZA SNAPSHOT READ 0 ${name} 0`), 'its table must be filled first').to.equal('+WAIT');
    expect(argsIn(read(name))).to.equal(`${K1} before`);
    say(`SET ${K1} after`);
    say(`SET ${K2} after`);
    scene.bench.fill();
    expect(argsIn(read(name))).to.equal(`${K1} before`);
    expect(argsIn(read(begin())))
      .to.include('after')
      .and.not.include('before');
  });

  it('is read page by page, by slot and key, and a large value is alone in its page', () => {
    const keys = ['{f}1', '{f}2', '{f}3'];
    for (const key of keys) say(`SET ${key} ${key === '{f}2' ? 'x'.repeat(2 << 20) : 'small'}`);
    const name = begin();
    const slot = Number(say('CLUSTER KEYSLOT f').slice(1));
    expect(read(name)).to.equal('*2 $4 {f}1 *3 $4 {f}1 $5 small :0');
    expect(read(name, `${slot} {f}1`)).to.match(/^\*2 \$4 \{f\}2 \*3 \$4 \{f\}2 \$2097152 x+ :0$/);
    expect(read(name, `${slot} {f}2`)).to.equal('*2 $-1 *3 $4 {f}3 $5 small :0');
    expect(read(name, `${slot + 1}`)).to.equal('*2 $-1 *0');
    expect(read(name, '9999')).to.match(/^-ERR invalid position/);
  });

  it('gives what is in the page cache, and waits for the disk itself only if that never comes', () => {
    for (const key of ['{f}1', '{f}2', '{f}3']) say(`SET ${key} v`);
    const name = begin();
    const slot = Number(say('CLUSTER KEYSLOT f').slice(1));
    const { tables } = scene.bench.state.host;
    tables.prefetchRange = () => 1;
    expect(read(name)).to.equal('*2 $4 {f}1 *3 $4 {f}1 $1 v :0');
    tables.prefetchRange = () => 0;
    const next = (): string => argsIn(say(`PIAZZA SNAPSHOT READ 0 ${name} ${slot} {f}1`));
    expect(Array.from({ length: 20 }, next)).to.deep.equal(Array(20).fill('+WAIT'));
    scene.bench.wait(3_000);
    expect(next()).to.equal('{f}2 v {f}3 v');
  });

  it('shows a large collection in several pages, while it is changed', () => {
    const args = Array.from({ length: 1_000 }, (_, index) => `${index}`.padEnd(800, '.'));
    for (let round = 0; round < 3; round += 1) say(`RPUSH ${K1} ${args.join(' ')}`);
    const name = begin();
    const slot = Number(say(`CLUSTER KEYSLOT ${K1}`).slice(1));
    const found: string[] = [];
    let pages = 0;
    for (let from = `${slot}`; from !== '';) {
      const page = read(name, from);
      found.push(...(page.match(/\d+(?=\.\.)/g) ?? []));
      const next = / :(\d+) :0$/.exec(page)?.[1];
      from = next === undefined ? '' : `${slot} ${K1} ${next}`;
      pages += 1;
      say(`LPOP ${K1}`);
    }
    expect(found.map(Number)).to.deep.equal([...args, ...args, ...args].map((arg) => Number.parseInt(arg)));
    expect(pages).to.equal(10);
  });

  /** Pages of collections come only when they were asked for, and `arrive` is called. */
  function coldDisk(): { arrive(): number; readonly waitedFor: readonly string[] } {
    const { tables } = scene.bench.state.host;
    const [cached, asked, waitedFor] = [new Set<string>(), new Set<string>(), [] as string[]];
    const snapshot = tables.snapshot.bind(tables);
    const isCold = (key: Buffer): boolean =>
      isDataKey(key) && databaseOfData(key) === PAGES && !cached.has(key.toString('hex'));
    Object.assign(tables, {
      isCold: true,
      prefetch: (key: Buffer) => (isCold(key) ? asked.add(key.toString('hex')) : undefined),
      longSnapshot: () => undefined,
      snapshot() {
        const taken = snapshot();
        const get = taken.get.bind(taken);
        taken.get = (key) => (isCold(key) && waitedFor.push(key.toString('hex')), get(key));
        return taken;
      },
    });
    const arrive = (): number => {
      for (const key of asked) cached.add(key);
      return cached.size;
    };
    return { arrive, waitedFor };
  }

  const MEMBERS = Array.from({ length: 1_000 }, (_, index) => `${index}`.padEnd(60, '.'));

  for (const [what, lines] of Object.entries({
    'a long list': Array<string>(20).fill(`RPUSH {f}list ${MEMBERS.join(' ')}`),
    'a sorted set': [`ZADD {f}set ${MEMBERS.map((member, score) => `${score} ${member}`).join(' ')}`],
    'many sets': Array.from({ length: 40 }, (_, at) => `SADD {f}${at} ${MEMBERS.slice(0, 600).join(' ')}`),
  }))
    it(`never waits for the disk with the pages of ${what}, and asks for many at once`, () => {
      for (const line of lines) say(line);
      const [slot, disk] = [Number(say('CLUSTER KEYSLOT f').slice(1)), coldDisk()];
      const name = begin();
      let [members, waits] = [0, 0];
      for (let from: string | undefined = `${slot}`; from !== undefined; disk.arrive()) {
        const page = say(`PIAZZA SNAPSHOT READ 0 ${name} ${from}`);
        members += page.match(/\d\.{57}/g)?.length ?? 0;
        if (page === '+WAIT') waits += 1;
        else {
          const [key, element = ''] = [/^\*2 \$\d+ (\S+)/.exec(page)?.[1], / :(\d+) :0$/.exec(page)?.[1]];
          from = key && `${slot} ${key} ${element}`.trim();
        }
      }
      expect(members).to.equal(lines.join().match(/\d\.{57}/g).length);
      expect(disk.waitedFor.length).to.equal(0);
      expect(waits).to.be.within(2, disk.arrive() / 10);
    });

  it('waits for the disk itself if the pages of a collection never come', () => {
    say(`RPUSH ${K1} ${MEMBERS.join(' ')}`);
    coldDisk();
    const name = begin();
    expect(Array.from({ length: 20 }, () => read(name))).to.deep.equal(Array(20).fill('+WAIT'));
    scene.bench.wait(3_000);
    expect(read(name)).to.include(MEMBERS[999]);
  });

  it('says how long its reader should rest, so that clients are served between two pages', () => {
    const name = begin();
    const rest = (): number => Number(say(`PIAZZA SNAPSHOT REST 0 ${name}`).slice(1));
    read(name);
    expect(rest()).to.equal(0);
    for (let count = 0; count < 100; count += 1) say(`GET ${K1}`);
    scene.lookMs = 1;
    read(name);
    expect(rest()).to.be.greaterThan(0);
  });

  it('leaves out what has expired, and names instants by the wall clock', () => {
    scene.bench.wallAheadMs = 0;
    say(`SET ${K1} x PXAT 1700000100000`);
    say(`SET ${K2} x PXAT 1700000020000`);
    scene.bench.wait(30_000);
    expect(read(begin())).to.equal(`*2 $-1 *3 $1 ${K1} $1 x :1700000100000`);
  });

  it('has nothing of partitions that this slave does not own', () => {
    const name = begin(BACKUP, '1 0');
    expect(read(name, '8192', '1')).to.equal('+GONE');
    expect(read(name)).to.equal('*2 $-1 *0');
  });

  it('waits until what was logged before it is committed', () => {
    scene = new ServingScene('ab');
    scene.bench.ask(`SET ${K1} x`);
    const name = begin();
    expect(read(name), 'the copy has not confirmed the write').to.equal('+WAIT');
    exchange([scene.bench, ...scene.others]);
    expect(argsIn(read(name))).to.equal(`${K1} x`);
  });

  it('has nothing of a partition whose owner nobody confirms', () => {
    scene = new ServingScene('ab');
    scene.bench.wait(60_000);
    const name = begin();
    expect(read(name), 'the others are asked').to.equal('+WAIT');
    scene.bench.wait(5_000);
    scene.bench.tick();
    say('PING');
    expect(read(name)).to.equal('+GONE');
    const again = begin();
    exchange([scene.bench, ...scene.others]);
    expect(read(again), 'now the others have answered').to.equal('*2 $-1 *0');
  });

  it('has nothing of a partition that another slave has taken over before it was filled', () => {
    say(`SET ${K1} x`);
    const name = begin();
    scene.bench.fence(9);
    scene.bench.announce(configuration(9, 'b'));
    scene.bench.persist();
    expect(read(name)).to.equal('+GONE');
  });

  it('ends when its reader is silent for a minute, or after two days', () => {
    const [idle, busy] = [begin(), begin(OTHER)];
    for (let minute = 0.5; minute < 48 * 60; minute += 0.5) {
      scene.bench.wait(30_000);
      say(`PIAZZA SNAPSHOT REST 0 ${busy}`);
      scene.slave.review();
      if (minute === 1) expect(read(idle)).to.equal('+GONE');
    }
    expect(read(busy)).to.equal('*2 $-1 *0');
    scene.bench.wait(30_000);
    scene.slave.review();
    expect(read(busy)).to.equal('+GONE');
  });

  it('ends when the disk is nearly full, and with its link', () => {
    const name = begin();
    scene.bench.feed({ kind: 'space', isLow: true });
    scene.slave.review();
    expect(read(name)).to.equal('+GONE');
    expect(begin()).to.match(/^-ERR a slave has too little free disk space/);
    scene.bench.feed({ kind: 'space', isLow: false });
    const link = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
    const [line = ''] = link.say(`PIAZZA SNAPSHOT OPEN 0 ${BACKUP}`);
    const its = line.replace(/^\$\d+ /, '');
    expect(read(its)).to.equal('*2 $-1 *0');
    link.leave();
    expect(read(its)).to.equal('+GONE');
  });

  it('is one of four at most, and one for each backup', () => {
    const first = begin();
    const again = begin();
    expect(read(first)).to.equal('+GONE');
    for (const backup of OTHERS) begin(backup);
    expect(begin('0123456789abcd00')).to.match(/^-ERR too many backups are running/);
    expect(say(`PIAZZA SNAPSHOT CLOSE 0 ${again}`)).to.equal('+OK');
    expect(begin('0123456789abcd00')).to.match(/^a\.1-/);
  });

  it('is refused if its arguments make no sense', () => {
    for (const args of [
      '',
      'OPEN',
      'OPEN 0',
      'OPEN 0 x',
      'OPEN 7 x',
      `OPEN 0 ${BACKUP} 7`,
      'SHOW 0 x',
      'READ 0 x',
    ])
      expect(say(`PIAZZA SNAPSHOT ${args}`.trim()), args).to.match(/^-ERR/);
    expect(read('x')).to.equal('+GONE');
  });
});
