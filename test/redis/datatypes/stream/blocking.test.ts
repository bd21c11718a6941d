/** Blocked readers of streams, at a server that hears of each change and asks an owner. */
import { expect } from 'chai';

import type { Reply } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { BlockedClients } from '../../../../src/redis/frontend/blocking/blocked-clients.ts';
import { block, type BlockingClient } from '../../../../src/redis/frontend/blocking/blocking-command.ts';
import { commandOf, type CommandSpec } from '../../../../src/redis/commands/registry.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { argsOf, textOf } from '../model.ts';
import { changesBy, filled } from './streams.ts';

/** The stream `s` has the entry 1-0. */
class Scene {
  readonly #clock = new HandClock();
  readonly blocked = new BlockedClients(this.#clock);
  readonly told: string[] = [];
  asked = 0;
  readonly #owner = filled(1);
  readonly #sent: (() => void)[] = [];

  /** Other clients' commands, all before the owner hears from anybody who is blocked. */
  run(...lines: readonly string[]): this {
    for (const line of lines) this.#evaluate(argsOf(line));
    while (this.#sent.length > 0) this.#sent.shift()?.();
    return this;
  }

  pass(ms: number): this {
    this.#owner.now = stamp(this.#owner.now + ms);
    this.#clock.ring();
    return this.run();
  }

  wait(...lines: readonly string[]): this {
    for (const args of lines.map(argsOf)) {
      const reply = (response: Reply): void => void this.told.push(textOf(response));
      const defer = (): unknown => ({ answer: reply });
      const connection = {
        database: 0,
        reply,
        defer,
        suspend() {},
        resume() {},
      } as unknown as BlockingClient;
      block({ connection }, { spec: commandOf(args[0] as Buffer) as CommandSpec, args }, this.blocked, {
        spans: () => true,
        ask: (_client, _spec, request, ticket) => {
          this.asked += 1;
          this.#sent.push(() => ticket.answer(this.#evaluate(request.args)));
        },
      });
    }
    return this.run();
  }

  #evaluate(args: readonly Buffer[]): Reply {
    const { reply, changes } = changesBy(this.#owner, args);
    this.blocked.retrying.changed(changes);
    return reply;
  }
}

const got = (name: string, ...ids: readonly number[]): string =>
  `{${name}:[${ids.map((id) => `["${id}-0" ["f" "v"]]`).join(' ')}]}`;

describe('a blocked XREAD', () => {
  it('gets all that has come since it said $', () => {
    const scene = new Scene().wait('XREAD BLOCK 0 STREAMS s $', 'XREAD BLOCK 0 STREAMS s t 9 $');
    expect(scene.told).to.deep.equal([]);
    scene.run('XADD s 2 f v', 'XADD s 3 f v', 'XADD t 1 f v');
    expect(scene.told).to.deep.equal([got('s', 2, 3), got('t', 1)]);
  });

  it('gets nothing old for $ if the last entry was deleted', () => {
    const scene = new Scene().run('XADD s 2 f v', 'XDEL s 2').wait('XREAD BLOCK 0 STREAMS s $');
    expect(scene.run('XADD s 3 f v').told).to.deep.equal([got('s', 3)]);
  });

  it('is woken though a reader before it finds nothing', () => {
    const scene = new Scene().wait('XREAD BLOCK 0 STREAMS s 9', 'XREAD BLOCK 0 STREAMS s 1');
    expect(scene.run('XADD s 2 f v').told).to.deep.equal([got('s', 2)]);
  });

  it('waits on while its key is gone or of another type', () => {
    const scene = new Scene().wait('XREAD BLOCK 0 STREAMS s $').run('DEL s').run('SET s 1').run('DEL s');
    expect(scene.run('XADD s 2 f v').told).to.deep.equal([got('s', 2)]);
  });
});

describe('a blocked XREADGROUP', () => {
  const waiting = (...readers: readonly string[]): Scene =>
    new Scene()
      .run('XGROUP CREATE s g $', 'XGROUP CREATE s h $')
      .wait(...readers.map((reader) => `XREADGROUP GROUP ${reader} BLOCK 0 STREAMS s >`));

  it('takes turns with the consumers of its group, and with no others', () => {
    const scene = waiting('g ann', 'g bob', 'g cid', 'h dan').run('XADD s 2 f v');
    expect([scene.told, scene.blocked.size]).to.deep.equal([[got('s', 2), got('s', 2)], 2]);
  });

  it('counts in INFO as one whom a deletion wakes', () => {
    const { blocked } = waiting('g ann').wait('XREAD BLOCK 0 STREAMS s t $ $');
    expect(Object.fromEntries(blocked.keyCounts)).to.deep.equal({
      total_blocking_keys: 2,
      total_blocking_keys_on_nokey: 1,
    });
  });

  it('is not woken by those who read, claim and acknowledge', () => {
    const scene = waiting('g ann').run('XGROUP CREATECONSUMER s g bob');
    const { asked } = scene;
    scene.run('XCLAIM s g bob 0 1 FORCE', 'XREADGROUP GROUP g bob STREAMS s 0', 'XACK s g 1');
    expect(scene.asked).to.equal(asked);
  });

  it('gets what XGROUP SETID has put before it only with the next entry', () => {
    const scene = waiting('g ann').run('XGROUP SETID s g 0');
    scene.run('XGROUP CREATE s i 0', 'XGROUP CREATECONSUMER s g bob', 'XGROUP DELCONSUMER s g bob');
    expect(scene.run('XSETID s 2', 'EXPIRE s 100', 'PERSIST s').told).to.deep.equal([]);
    expect(scene.run('XADD s 3 f v').told).to.deep.equal([got('s', 1, 3)]);
  });

  for (const [line, reply] of [
    ['DEL s', 'NOGROUP'],
    ['EXPIRE s 0', 'NOGROUP'],
    ['XGROUP DESTROY s g', 'NOGROUP'],
    ['SET s 1', 'WRONGTYPE'],
  ] as const)
    it(`ends with ${reply} after ${line}, as do all behind it`, () => {
      const { told } = waiting('g ann', 'g bob').run(line);
      expect(told.map((text) => text.split(' ')[0])).to.deep.equal([reply, reply]);
    });
});

describe('a blocked consumer with CLAIM', () => {
  it('gets an entry when it has become idle, though another one waits before it', () => {
    const scene = new Scene().run('XGROUP CREATE s g 0', 'XREADGROUP GROUP g ann STREAMS s >');
    scene.wait(
      'XREADGROUP GROUP g bob BLOCK 0 STREAMS s >',
      'XREADGROUP GROUP g cid BLOCK 0 CLAIM 400 STREAMS s >',
    );
    expect(scene.pass(100).pass(100).pass(100).told).to.deep.equal([]);
    expect(scene.pass(100).told.join()).to.include('"1-0" ["f" "v"] 400 1');
  });
});
