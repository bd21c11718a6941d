/** The clients that wait for one event, in order of arrival. A client that disconnects leaves the queue. */
import { suspend, type Suspendable, type SuspendedCommand } from './suspended-command.ts';

export class WaitQueue<Client extends Suspendable = Suspendable> {
  readonly #commands = new Map<Client, SuspendedCommand>();

  get size(): number {
    return this.#commands.size;
  }

  get clients(): Iterable<Client> {
    return this.#commands.keys();
  }

  has(client: object): boolean {
    const commands: ReadonlyMap<object, unknown> = this.#commands;
    return commands.has(client);
  }

  /** Suspends the client's current command. */
  add(client: Client): void {
    const command = suspend(client, (why) => {
      if (why === 'closed') this.#commands.delete(client);
    });
    this.#commands.set(client, command);
  }

  wake(client: Client): void {
    const command = this.#commands.get(client);
    this.#commands.delete(client);
    command?.resume();
  }

  wakeAll(): void {
    for (const client of [...this.clients]) this.wake(client);
  }
}
