/** What a slave looks for in all that it owns, or deletes of it. */
import { expect } from 'chai';

import { checkCommand } from '../../../../src/redis/commands/check.ts';
import { invariant } from '../../../../src/common/invariant.ts';
import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { Client, nobody } from '../../../../src/slave/serving/links/client.ts';
import { DataCommands } from '../../../../src/slave/serving/commands/data-commands.ts';
import { flushOwned } from '../../../../src/slave/serving/dispatch/scatter-gather.ts';
import {
  cluster,
  configuration,
  K1,
  K2,
  K3,
  type SlaveBench,
  textOf,
} from '../../../support/fakes/slave-bench.ts';

describe('FLUSHALL at a slave', () => {
  let bench: SlaveBench;
  let data: DataCommands;
  let turns: (() => void)[];

  beforeEach(() => {
    [bench] = cluster(configuration(3, 'a'), {}, 'a') as [SlaveBench];
    turns = [];
    data = new DataCommands({
      state: bench.state,
      feedSoon: (take) => turns.push(bench.feeding(take)),
      now: () => instant(bench.now),
      wall: () => stamp(0),
      isAwake: () => true,
    });
  });

  /** Until there is nothing more to do: turns end, the disk writes, replies arrive. */
  function settle(): void {
    for (let isBusy = true; isBusy;) {
      const ending = turns.splice(0);
      for (const then of ending) then();
      bench.persist();
      const replies = bench.effects
        .splice(0)
        .flatMap((effect) => (effect.kind === 'answer' ? effect.replies : []));
      data.answer(replies);
      isBusy = ending.length + replies.length > 0;
    }
  }

  function say(line: string): string {
    let response: Reply;
    const hear = (reply: Reply): void => void (response = reply);
    const args = line.split(' ').map((arg) => Buffer.from(arg));
    const checked = checkCommand(args);
    invariant(!(checked instanceof Failure), line);
    const client = new Client({
      ...nobody,
      reply: hear,
      defer: () => ({ answer: hear }),
    });
    data.take(client, checked.spec, args);
    settle();
    return textOf(response);
  }

  const flush = (): string => {
    let response: Reply;
    const deps = { state: bench.state, data, now: () => instant(bench.now), since: instant(bench.now) };
    flushOwned(
      deps,
      { partitions: bench.settings.partitions, database: undefined },
      (reply) => void (response = reply),
    );
    settle();
    return textOf(response);
  };

  it('deletes what it owns, as writes do', () => {
    for (const key of [K1, K2, K3]) expect(say(`SET ${key} x`)).to.equal('OK');
    expect(flush()).to.equal('OK');
    for (const key of [K1, K2, K3]) expect(say(`GET ${key}`)).to.equal('(absent)');
    expect(flush(), 'nothing is left').to.equal('OK');
  });

  it('says so where it may not answer for all that it owns', () => {
    say(`SET ${K1} x`);
    bench.fence(4);
    bench.persist();
    expect(flush()).to.equal('CLUSTERDOWN');
  });
});
