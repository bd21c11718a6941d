/** A slave holds its writes back for an exact backup. Its clock is moved by hand. */
import { expect } from 'chai';

import { PAUSE_MS } from '../../../../src/slave/serving/backup/pause.ts';
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { configuration, exchange, K1, K2 } from '../../../support/fakes/slave-bench.ts';

const BACKUP = '0123456789abcdef';
const OTHER = '0123456789abcdee';

describe('a pause for an exact backup', () => {
  let scene: ServingScene;

  beforeEach(() => {
    scene = new ServingScene();
  });

  /** The words of a backup come on a link of their own, so that no reply waits behind that of a write. */
  const linkOf = () => {
    const link = new DispatcherClient(scene.slave.dispatcher, { id: 8 });
    return (line: string): string => {
      const heard = [...link.say(`PIAZZA SNAPSHOT ${line}`)];
      goOn();
      return [...heard, ...link.heard()].join('|');
    };
  };
  /** What the client that writes has heard. */
  let replies: string[] = [];
  const goOn = (): void => void replies.push(...scene.say());
  const answered = (): string => replies.splice(0).join('|');
  const tick = (ms: number): void => {
    scene.bench.wait(ms);
    scene.bench.tick();
    goOn();
  };
  let say: ReturnType<typeof linkOf>;

  const open = (backup = BACKUP): string => {
    const name = say(`OPEN 0 ${backup}`).replace(/^\$\d+ /, '');
    for (let said = '+WAIT'; said === '+WAIT';) {
      said = say(`FILL 0 ${name}`);
      expect(said).to.be.oneOf(['+WAIT', '+FILLED']);
    }
    return name;
  };
  const valueIn = (name: string): string =>
    say(`READ 0 ${name} 0`)
      .replace(/[*$:]-?\d+ ?/g, '')
      .trim();
  const write = (value: string): string => {
    replies.push(...scene.say(`SET ${K1} ${value}`));
    return answered();
  };

  beforeEach(() => {
    replies = [];
    say = linkOf();
  });

  it('holds writes back until the snapshot is taken, which lacks them, and answers reads', () => {
    write('before');
    const name = open();
    expect(say(`HOLD 0 ${name}`)).to.equal('+HELD');
    expect(write('after'), 'it waits').to.equal('');
    const reader = new DispatcherClient(scene.slave.dispatcher, { id: 9 });
    expect(reader.say(`GET ${K1}`)).to.deep.equal(['$6 before']);
    expect(say(`TAKE 0 ${name}`)).to.equal('+TAKEN');
    expect(answered(), 'it goes on').to.equal('+OK');
    expect(valueIn(name)).to.equal(`${K1} before`);
    expect(say(`TAKE 0 ${name}`), 'the answer was lost').to.equal('+TAKEN');
  });

  it('lets writes go on after its time, whatever becomes of the backup', () => {
    const name = open();
    expect(say(`HOLD 0 ${name}`)).to.equal('+HELD');
    expect(write('x')).to.equal('');
    tick(PAUSE_MS - 1);
    expect(answered()).to.equal('');
    tick(1);
    expect(answered()).to.equal('+OK');
    expect(say(`TAKE 0 ${name}`)).to.equal('+NO a resumed writes before all other slaves had paused');
  });

  it('takes nothing after its time, even if no tick has come', () => {
    const name = open();
    say(`HOLD 0 ${name}`);
    scene.bench.wait(PAUSE_MS);
    expect(say(`TAKE 0 ${name}`)).to.match(/^\+NO a resumed writes/);
  });

  it('is held only when everything before it is committed and stored', () => {
    scene = new ServingScene('ab');
    say = linkOf();
    const name = open();
    scene.bench.ask(`SET ${K1} x`);
    expect(say(`HOLD 0 ${name}`), 'the copy has not confirmed the write').to.equal('');
    exchange([scene.bench, ...scene.others]);
    expect(say(`FILL 0 ${name}`)).to.equal('+HELD|+FILLED');
    expect(say(`TAKE 0 ${name}`)).to.equal('+TAKEN');
    expect(valueIn(name)).to.equal(`${K1} x`);
  });

  it('says so if that takes too long', () => {
    scene = new ServingScene('ab');
    say = linkOf();
    const name = open();
    scene.bench.ask(`SET ${K1} x`);
    expect(say(`HOLD 0 ${name}`)).to.equal('');
    tick(PAUSE_MS);
    expect(say(`CLOSE 0 ${name}`)).to.equal(`+NO a could not pause its writes within ${PAUSE_MS} ms|+OK`);
  });

  it('is broken by a fence, a sleep of the machine, and leases that have run out', () => {
    const name = open();
    say(`HOLD 0 ${name}`);
    scene.bench.fence(9);
    goOn();
    expect(say(`TAKE 0 ${name}`)).to.equal('+NO a may not own partition 0 any more');

    scene = new ServingScene();
    say = linkOf();
    const second = open();
    say(`HOLD 0 ${second}`);
    scene.bench.feed({ kind: 'slept' });
    goOn();
    expect(say(`TAKE 0 ${second}`)).to.equal('+NO a was suspended');

    scene = new ServingScene();
    say = linkOf();
    const third = open();
    say(`HOLD 0 ${third}`);
    scene.isAwake = false;
    expect(say(`TAKE 0 ${third}`), 'nobody has told the machine').to.match(/^\+NO a/);

    scene = new ServingScene('ab');
    say = linkOf();
    const fourth = open();
    expect(say(`HOLD 0 ${fourth}`)).to.equal('+HELD');
    scene.bench.replica.authorityUntil = scene.bench.state.host.now;
    expect(say(`TAKE 0 ${fourth}`)).to.match(/^\+NO a/);
  });

  it('ends with its snapshot and with its link, and writes go on', () => {
    const name = open();
    say(`HOLD 0 ${name}`);
    expect(write('x')).to.equal('');
    say(`CLOSE 0 ${name}`);
    expect(answered()).to.equal('+OK');

    const link = new DispatcherClient(scene.slave.dispatcher, { id: 9 });
    const [its = ''] = link.say(`PIAZZA SNAPSHOT OPEN 0 ${OTHER}`);
    scene.say();
    link.say(`PIAZZA SNAPSHOT HOLD 0 ${its.replace(/^\$\d+ /, '')}`);
    expect(write('y')).to.equal('');
    link.leave();
    goOn();
    expect(answered()).to.equal('+OK');
  });

  it('that begins during another ends with it, so that no write waits longer', () => {
    const [first, second] = [open(), open(OTHER)];
    expect(say(`HOLD 0 ${first}`)).to.equal('+HELD');
    scene.bench.wait(PAUSE_MS / 2);
    expect(say(`HOLD 0 ${second}`)).to.equal('+HELD');
    expect(write('x')).to.equal('');
    expect(say(`TAKE 0 ${first}`)).to.equal('+TAKEN');
    expect(answered(), 'the other goes on').to.equal('');
    tick(PAUSE_MS / 2);
    expect(answered()).to.equal('+OK');
    expect(say(`TAKE 0 ${second}`)).to.match(/^\+NO a resumed writes/);
  });

  it('is not begun for a partition that was handed over, although that could be read', () => {
    write('x');
    const name = open();
    scene.bench.fence(9);
    scene.bench.announce(configuration(9, 'ba'));
    scene.bench.persist();
    expect(say(`FILL 0 ${name}`)).to.equal('+GONE');
  });

  it('removes no expired key', () => {
    scene.say(`SET ${K2} x PX 50`);
    const name = open();
    say(`HOLD 0 ${name}`);
    const { seq } = scene.bench.replica.log.end;
    tick(100);
    expect(scene.bench.replica.log.end.seq).to.equal(seq);
    expect(say(`TAKE 0 ${name}`)).to.equal('+TAKEN');
  });
});
