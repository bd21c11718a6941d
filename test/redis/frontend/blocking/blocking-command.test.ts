/** What a row's rule makes of a command, with an owner that answers when the test says so. */
import { expect } from 'chai';

import { fault, lostPartitionCause } from '../../../../src/common/fault.ts';
import { key } from '../../../../src/common/ids.ts';
import { Failure, NO_LIST, type Reply } from '../../../../src/common/reply.ts';
import { BlockedClients } from '../../../../src/redis/frontend/blocking/blocked-clients.ts';
import { block, type BlockingClient } from '../../../../src/redis/frontend/blocking/blocking-command.ts';
import type { BlockingRule } from '../../../../src/redis/datatypes/blocking-rule.ts';
import { wrongType } from '../../../../src/redis/resp/errors.ts';
import { commandMetadata } from '../../../../src/redis/commands/command-metadata.ts';
import { commandOf, commands, type CommandSpec } from '../../../../src/redis/commands/registry.ts';
import type { Ticket } from '../../../../src/redis/resp/reply-queue.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { ServingScene } from '../../../support/fakes/serving-scene.ts';
import { K1 } from '../../../support/fakes/slave-bench.ts';

class Scene {
  readonly blocked = new BlockedClients(new HandClock());
  readonly told: Reply[] = [];
  readonly #sent: { readonly line: string; readonly ticket: Ticket }[] = [];

  /** Returns whether it was taken as a blocking call. `blocks`: for a command without a row. */
  send(line: string, blocks?: BlockingRule): boolean {
    const args = line.split(' ').map((arg) => Buffer.from(arg));
    const [name = ''] = line.toLowerCase().split(' ');
    const spec = (commandOf(Buffer.from(name)) ?? {
      ...commands[0],
      ...commandMetadata.get(name),
    }) as CommandSpec;
    const reply = (response: Reply): void => void this.told.push(response);
    const connection = {
      database: 0,
      reply,
      defer: () => ({ answer: reply, answerRaw: reply }),
      suspend: () => {},
      resume: () => {},
    } as unknown as BlockingClient;
    return block({ connection }, { spec: blocks ? { ...spec, blocks } : spec, args }, this.blocked, {
      spans: () => true,
      ask: (_client, _spec, request, ticket) =>
        void this.#sent.push({ line: request.args.join(' '), ticket }),
    });
  }

  /** The owner gives this reply to all commands in flight. Returns them. */
  answer(reply: Reply): readonly string[] {
    const sent = this.#sent.splice(0);
    for (const { ticket } of sent) ticket.answer(reply);
    return sent.map(({ line }) => line);
  }

  change(name: string, event: string): void {
    this.blocked.retrying.changed([{ key: key(name), events: [event] }]);
  }
}

/** Enough of XREAD's rule to try what the pops do not use. */
const reading: BlockingRule = {
  timeout: (args) => (String(args[1]) === 'BLOCK' ? Number(args[2]) : undefined),
  wakes: 'all',
  isWokenBy: () => true,
};

describe('block', () => {
  for (const [line, retried] of [
    ['BLPOP a b 5', 'BLPOP b 5'],
    ['BLMPOP 5 3 a b c LEFT COUNT 2', 'BLMPOP 5 1 b LEFT COUNT 2'],
    ['BZPOPMIN b 0', 'BZPOPMIN b 0'],
  ] as const)
    it(`retries ${line} whole, and as ${retried} if a key has the wrong type`, () => {
      const scene = new Scene();
      scene.send(line);
      scene.answer(NO_LIST);
      scene.change('b', 'rename_to');
      expect(scene.answer(wrongType)).to.deep.equal([line]);
      expect(scene.answer(NO_LIST)).to.deep.equal([retried]);
    });

  it('retries BLMOVE as it was sent', () => {
    const scene = new Scene();
    scene.send('BLMOVE b c LEFT LEFT 0');
    scene.answer(NO_LIST);
    scene.change('b', 'rename_to');
    expect(scene.answer(NO_LIST)).to.deep.equal(['BLMOVE b c LEFT LEFT 0']);
  });

  it('tells a client of a lost partition at once, but not of a failover', () => {
    const scene = new Scene();
    const lost = fault('CLUSTERDOWN', lostPartitionCause(3));
    for (const error of [fault('CLUSTERDOWN'), lost]) {
      scene.send('BLPOP a 0');
      scene.answer(error);
    }
    expect(scene.told).to.deep.equal([lost]);
  });

  it('leaves a call alone that has no timeout', () => {
    const scene = new Scene();
    expect([scene.send('XREAD STREAMS a 0', reading), scene.answer(1)]).to.deep.equal([false, []]);
  });

  it('wakes all clients of such a rule after any event, each with its whole command', () => {
    const scene = new Scene();
    const lines = ['XREAD BLOCK 0 STREAMS a b 1 1', 'XREAD BLOCK 0 STREAMS b 2'];
    for (const line of lines) {
      scene.send(line, reading);
      expect(scene.answer(NO_LIST)).to.deep.equal([line]);
    }
    scene.change('b', 'del');
    expect(scene.answer(wrongType)).to.deep.equal(lines);
    expect([scene.told, scene.blocked.size]).to.deep.equal([[wrongType, wrongType], 0]);
  });

  it('wakes the first client of each queue', () => {
    const scene = new Scene();
    const rule: BlockingRule = {
      timeout: () => 0,
      wakes: 'first',
      isWokenBy: () => true,
      queue: (args) => String(args[2]),
    };
    const lines = ['g ann', 'g bob', 'h cid'].map((who) => `XREADGROUP GROUP ${who} STREAMS s >`);
    for (const line of lines) {
      scene.send(line, rule);
      scene.answer(NO_LIST);
    }
    scene.change('s', 'xadd');
    expect(scene.answer(NO_LIST)).to.deep.equal([lines[0], lines[2]]);
  });

  it('resolves arguments once, before the first attempt', () => {
    const scene = new Scene();
    scene.send('XREAD BLOCK 0 STREAMS s $', {
      ...reading,
      resolve: (args, query, then) =>
        query('get', args.slice(4, 5), (id) =>
          then(id instanceof Failure ? id : [...args.slice(0, -1), id as Buffer]),
        ),
    });
    expect(scene.answer(Buffer.from('7'))).to.deep.equal(['get s']);
    scene.answer(NO_LIST);
    scene.change('s', 'xadd');
    expect(scene.answer(NO_LIST)).to.deep.equal(['XREAD BLOCK 0 STREAMS s 7']);
  });
});

describe('XREAD with $ at a slave', () => {
  it('waits, although the stream has an entry', () => {
    const scene = new ServingScene();
    expect(scene.say(`XADD ${K1} 5-1 f v`)).to.deep.equal(['$3 5-1']);
    expect(scene.say(`XREAD BLOCK 0 STREAMS ${K1} $`)).to.deep.equal([]);
  });
});
