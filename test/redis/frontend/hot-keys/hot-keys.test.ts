import { expect } from 'chai';

import { OK } from '../../../../src/common/reply.ts';
import { slotOf } from '../../../../src/common/slot.ts';
import { HotKeys } from '../../../../src/redis/frontend/hot-keys/hot-keys.ts';
import { CommandStats } from '../../../../src/redis/frontend/info/command-stats.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { HandClock } from '../../../support/fakes/hand-clock.ts';
import { argsOf } from '../../datatypes/model.ts';

describe('HOTKEYS', () => {
  let clock: HandClock;
  let stats: CommandStats;
  let hotKeys: HotKeys;
  let draws: number;

  /** The reply without the lengths of strings. */
  const ask = (line: string): string =>
    encodeReply(hotKeys.answer(argsOf(`HOTKEYS ${line}`), true), 2)
      .toString()
      .replaceAll(/\$\d+\r\n/g, '')
      .trimEnd()
      .replaceAll('\r\n', ' ');

  /** Each command takes 1 ms and 100 bytes. */
  function run(...lines: readonly string[]): void {
    const answered = {
      requestBytes: 95,
      database: 0,
      tookMs: 1,
      reply: OK,
      raw: undefined,
      protocol: 2,
    } as const;
    for (const line of lines) stats.keyCosts?.note({ args: argsOf(line), ...answered });
  }

  beforeEach(() => {
    [clock, stats, draws] = [new HandClock(), new CommandStats(), 0];
    hotKeys = new HotKeys({
      clock,
      random: () => (draws++ % 4) / 4,
      sharding: () => ({ partitions: 4, together: { patterns: [], databases: [1] } }),
      info: () => [['CPU', [['used_cpu_user', clock.time / 2_000]]]],
    });
    hotKeys.addSource(stats);
  });

  it('shares the cost of a command among its keys, also inside wrappers', () => {
    ask('START METRICS 2 NET CPU COUNT 2');
    run('MSET a 1 b 2', 'PIAZZA IN 2 PIAZZA TRACE GET a', 'EVAL x 4 a b c d', 'PING', 'GET');
    expect(ask('GET'))
      .to.include('all-commands-all-slots-us :3000 net-bytes-all-commands-all-slots :300')
      .and.match(/by-cpu-time-us \*4 a :1750 b :750 by-net-bytes \*4 a :175 b :75$/);
  });

  it('ends after its duration, and keeps its figures from then on', () => {
    ask('START METRICS 1 CPU DURATION 2');
    clock.advance(2_000);
    expect(stats.keyCosts).to.equal(undefined);
    clock.advance(5_000);
    expect(ask('GET')).to.match(
      /tracking-active :0 .* collection-duration-ms :2000 total-cpu-time-user-ms :1000 /,
    );
  });

  it('does not end with a duration of 0', () => {
    ask('START METRICS 1 CPU DURATION 0');
    clock.advance(2_000);
    expect(ask('GET')).to.include('tracking-active :1');
  });

  it('is not ended by the duration of an earlier tracking', () => {
    for (const line of ['START METRICS 1 CPU DURATION 2', 'STOP', 'START METRICS 1 CPU']) ask(line);
    clock.advance(2_000);
    expect(ask('GET')).to.include('tracking-active :1');
  });

  it('ranks a sample of the commands in the selected slots', () => {
    const slot = slotOf('a');
    ask(`START METRICS 1 NET SAMPLE 4 SLOTS 3 ${slot} 7 ${slot + 1}`);
    run('GET a', 'GET a', 'GET a', 'GET a', 'GET b', 'PIAZZA IN 1 GET a');
    expect(ask('GET'))
      .to.include(`selected-slots *2 *1 :7 *2 :${slot} :${slot + 1} `)
      .and.include('sampled-commands-selected-slots :100 net-bytes-all-commands-selected-slots :400 ')
      .and.match(/all-slots :600 .* by-net-bytes \*2 a :100$/);
  });
});
