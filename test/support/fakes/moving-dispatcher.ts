/** A slave's dispatcher during a move. It hears of the move as its machine does, so only the owner's own checks are at work. */
import type { MoveStage } from '../../../src/common/move.ts';
import { packedPieces } from '../../../src/redis/frontend/transactions/packed-commands.ts';
import { wakeAt } from '../../../src/slave/slave.ts';
import { countKeys } from '../../../src/slave/tables/tables.ts';
import { SlaveDispatcher } from './slave-dispatcher.ts';

export class MovingDispatcher {
  readonly bench: SlaveDispatcher['bench'];
  readonly client: SlaveDispatcher['client'];
  readonly say: SlaveDispatcher['say'];
  #appliedOffset = 0;

  constructor(options?: { readonly partitions: number }) {
    const dispatcher = new SlaveDispatcher(options);
    this.bench = dispatcher.bench;
    this.client = dispatcher.client;
    this.say = (...lines) => dispatcher.say(...lines);
  }

  /** Hidden ones, too. */
  get records(): number {
    return countKeys(this.bench.tables, this.bench.replica.table);
  }

  at(stage: MoveStage, id = 'm'): this {
    this.bench.control({ kind: 'users', version: 1, lines: [], move: { id, stage } });
    return this;
  }

  /** `head`: what follows APPLY. A line that begins with a number is for that database. */
  batch(head: string, ...lines: readonly string[]): string | undefined {
    const commands = lines.map((line) => {
      const [, database = 0, command = line] = /^(\d+) (.*)/.exec(line) ?? [];
      return { database: Number(database), args: command.split(' ') };
    });
    const args = [
      ...`PIAZZA APPLY ${head}`.split(' ').map((arg) => Buffer.from(arg)),
      ...packedPieces(commands),
    ];
    return [...this.client.sayArgs(args), ...this.say()][0];
  }

  /** The next batch of the move `m`. It must be done. */
  apply(...lines: readonly string[]): this {
    const reply = this.batch(`m source 0 ${this.#appliedOffset} ${(this.#appliedOffset += 1)}`, ...lines);
    if (reply !== `:${this.#appliedOffset}`) throw new Error(`the batch was answered with ${reply}`);
    return this;
  }

  /** Gives the sweep time. */
  rest(): this {
    const { bench } = this;
    for (let ticks = 0; ticks < 10; ticks += 1) {
      bench.wait(Math.max(1, wakeAt(bench.state) - bench.now));
      bench.tick();
      bench.persist();
    }
    return this;
  }
}
