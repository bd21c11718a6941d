/** A slave that owns the first partition alone, with its commands and a client, for conversations that need real tables. */
import { instant, stamp } from '../../../src/common/time.ts';
import type { DataHost } from '../../../src/slave/serving/commands/data-commands.ts';
import { SlaveCommands } from '../../../src/slave/serving/dispatch/slave-commands.ts';
import { DispatcherClient } from './dispatcher-client.ts';
import { dispatcherOptionsOf } from './dispatcher-options.ts';
import { HandClock } from './hand-clock.ts';
import { configuration, SETTINGS, SlaveBench, type Take, WALL_AT_START, wireView } from './slave-bench.ts';
import type { SlotRules } from '../../../src/common/slot-rules.ts';

interface Options {
  readonly partitions?: number;
  readonly allowFlush?: boolean;
  readonly minCopies?: number;
  readonly membersMin?: number;
  readonly together?: SlotRules;
  readonly databases?: number;
  readonly scriptTimeLimitMs?: number;
}

export class SlaveDispatcher {
  readonly bench: SlaveBench;
  readonly host: DataHost;
  readonly commands: SlaveCommands;
  readonly client: DispatcherClient;
  readonly clock = new HandClock();
  readonly #turns: (() => void)[] = [];

  constructor({ partitions = 1, allowFlush = true, ...settings }: Options = {}) {
    const bench = new SlaveBench('a', { settings: { ...SETTINGS, partitions, ...settings } });
    const view = wireView(configuration(3, 'a'), bench.settings);
    bench.control({ kind: 'registered', clusterId: 'c'.repeat(32), view });
    bench.persist();
    const host = {
      state: bench.state,
      feed: (input: Parameters<SlaveBench['feed']>[0]) => void bench.feed(input),
      feedSoon: (take: Take) => this.#turns.push(bench.feeding(take)),
      now: () => instant(bench.now),
      wall: () => stamp(WALL_AT_START + bench.now),
      isAwake: () => true,
      atTurnEnd: (then: () => void) => this.#turns.push(then),
    };
    this.bench = bench;
    this.host = host;
    this.commands = new SlaveCommands(host, {
      ...dispatcherOptionsOf(this.clock),
      scripts: bench.state.config.scripts,
      allowFlush,
      isAlone: () => false,
    });
    this.client = new DispatcherClient(this.commands.dispatcher);
  }

  /** The replies, when nothing is left to do. */
  say(...lines: readonly string[]): readonly string[] {
    const heard = [...this.client.say(...lines)];
    for (let more: readonly string[] = ['']; more.length > 0; heard.push(...more)) {
      this.#settle();
      more = this.client.heard();
    }
    return heard;
  }

  #settle(): void {
    for (let isBusy = true; isBusy;) {
      const ending = this.#turns.splice(0);
      for (const then of ending) then();
      this.bench.persist();
      const effects = this.bench.effects.splice(0);
      for (const effect of effects) if (effect.kind === 'answer') this.commands.data.answer(effect.replies);
      isBusy = ending.length + effects.length > 0;
    }
  }
}
