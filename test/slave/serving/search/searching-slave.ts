/** A slave that owns the only partition, and whose searches and builds pause after every step. */
import { DispatcherClient } from '../../../support/fakes/dispatcher-client.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const TURNS_MAX = 20_000;

export class SearchingSlave {
  readonly slave = new SlaveDispatcher({ scriptErrors: 'undo' });
  readonly state = this.slave.bench.state;
  #clients = 10;

  constructor({ sliceSteps = 1, indexMemoryBytes = Infinity, recordBytes = 4_096 } = {}) {
    const { host, config } = this.state;
    host.limits = {
      ...host.limits,
      recordBytes,
      search: { ...host.limits.search, sliceSteps, garbageBytes: 1 },
    };
    config.indexMemoryBytes = indexMemoryBytes;
  }

  client(): DispatcherClient {
    return new DispatcherClient(this.slave.commands.dispatcher, { id: (this.#clients += 1) });
  }

  /** Replies are RESP without the lengths of strings. */
  say(...lines: readonly string[]): readonly string[] {
    return this.sayAs(this.client(), ...lines);
  }

  sayAs(client: DispatcherClient, ...lines: readonly string[]): readonly string[] {
    return this.hear(client, lines.length, [...client.say(...lines)]);
  }

  hear(client: DispatcherClient, count: number, heard: string[] = []): readonly string[] {
    for (let turn = 0; heard.length < count && turn < TURNS_MAX; turn += 1) {
      if (turn > 0) this.turn();
      this.slave.say();
      heard.push(...client.heard());
    }
    return heard.map((reply) => reply.replace(/\$\d+ /g, ''));
  }

  /** A tick of the slave, and the next step of each waiting command. */
  turn(): void {
    this.slave.bench.feed({ kind: 'tick' });
    this.slave.clock.advance(20);
    this.slave.say();
  }

  /** Writes, while no waiting command takes a step. */
  write(...lines: readonly string[]): void {
    const failure = this.slave.say(...lines).find((reply) => reply.startsWith('-'));
    if (failure !== undefined) throw new Error(failure);
  }

  indexNamed(name: string) {
    return this.state.replicas[0].table.search.indexManager.byName.get(name);
  }
}

export const documents = (count: number, prefix = 'd:'): readonly string[] =>
  Array.from({ length: count }, (_, n) => `HSET ${prefix}${n} n ${n}`);
