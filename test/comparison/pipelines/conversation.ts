/** What one client sends: random pipelines. A transaction, or a stretch without replies, may go on in the next pipeline. */
import { type Dice, times } from '../dice.ts';
import type { Command } from '../scene.ts';
import { DATABASES, LOADING, RandomCommands } from './commands.ts';

export interface Sent {
  readonly command: Command;
  /** `CLIENT REPLY` suppresses its reply. */
  readonly isMuted: boolean;
}

const PIPELINE_MAX = 200;

/** When these change nothing, Piazza and Valkey disagree on whether they count for `WATCH` (`corner-cases.md`). */
const isUnclearToWatch = (command: Command): boolean =>
  command.some((arg) => /^(APPEND|LTRIM|PEXPIREAT)$/i.test(arg));

const answered = (commands: readonly Command[]): readonly Sent[] =>
  commands.map((command) => ({ command, isMuted: false }));

const muted = (commands: readonly Command[]): readonly Sent[] =>
  commands.map((command) => ({ command, isMuted: true }));

export class Conversation {
  readonly #dice: Dice;
  readonly #random: RandomCommands;
  readonly #unsent: Sent[] = [...answered([LOADING])];

  constructor(dice: Dice, prefix: string) {
    this.#dice = dice;
    this.#random = new RandomCommands(dice, prefix);
  }

  nextPipeline(): readonly Sent[] {
    const length = this.#dice.upTo(PIPELINE_MAX);
    while (this.#unsent.length < length) this.#unsent.push(...this.#stretch());
    return this.#unsent.splice(0, length);
  }

  /** Completes what was begun, and reads all keys in all databases. */
  lastPipeline(): readonly Sent[] {
    const reads = this.#random.keys.flatMap((key) => [
      ['PEXPIRETIME', key],
      ...(key.endsWith(':sketch') ? [] : [['GET', key]]),
      ['LRANGE', key, '0', '-1'],
      ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
      ['XRANGE', key, '-', '+'],
      ['HLEN', key],
      ['SCARD', key],
    ]);
    const everywhere = times(DATABASES, (database) => [['SELECT', `${database}`], ...reads]).flat();
    return [...this.#unsent.splice(0), ...answered(everywhere)];
  }

  #stretch(): readonly Sent[] {
    const [dice, random] = [this.#dice, this.#random];
    if (dice.oneIn(15)) return answered([['HELLO', dice.pick(['2', '3'])]]);
    if (dice.oneIn(60)) return answered([random.of(dice.pick(['RESET', 'EXEC', 'DISCARD']))]);
    const commands = dice.oneIn(3) ? this.#transaction() : this.#several(30);
    if (dice.oneIn(12))
      return [...muted([['CLIENT', 'REPLY', 'OFF'], ...commands]), ...answered([['CLIENT', 'REPLY', 'ON']])];
    if (dice.oneIn(8))
      return [...muted([['CLIENT', 'REPLY', 'SKIP'], commands[0]]), ...answered(commands.slice(1))];
    return answered(commands);
  }

  #transaction(): readonly Command[] {
    const [dice, random] = [this.#dice, this.#random];
    const meanwhile = dice.oneIn(3) ? [] : this.#several(20).filter((command) => !isUnclearToWatch(command));
    const watching = dice.oneIn(3) ? [random.of('WATCH @string @any'), ...meanwhile] : [];
    const queued = dice.oneIn(20) ? [] : this.#several(12);
    return [...watching, ['MULTI'], ...queued, [dice.oneIn(10) ? 'DISCARD' : 'EXEC']];
  }

  /** Half of the stretches have only commands on keys, so that long rows of those occur. */
  #several(most: number): readonly Command[] {
    const isMixed = this.#dice.oneIn(2);
    return times(this.#dice.upTo(most), () => (isMixed ? this.#anyKind() : [this.#random.onKeys()])).flat();
  }

  #anyKind(): readonly Command[] {
    const [random, roll] = [this.#random, this.#dice.below(100)];
    if (roll < 50) return [random.onKeys()];
    if (roll < 68) return [random.keyless()];
    if (roll < 80) return [random.script()];
    if (roll < 90) return random.blocking();
    return [roll < 96 ? random.failing() : random.refused()];
  }
}
