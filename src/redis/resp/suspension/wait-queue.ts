/** The clients that wait for one event, in order of arrival. A client that disconnects leaves the queue. */
import { suspend, type Suspendable, type SuspendedCommand } from './suspended-command.ts';

export class WaitQueue {
  readonly #commands = new Map<object, SuspendedCommand>();

  get size(): number {
    return this.#commands.size;
  }

  get clients(): Iterable<object> {
    return this.#commands.keys();
  }

  has(client: object): boolean {
    return this.#commands.has(client);
  }

  /** Suspends the client's current command. */
  add(client: Suspendable): void {
    const command = suspend(client, (why) => {
      if (why === 'closed') this.#commands.delete(client);
    });
    this.#commands.set(client, command);
  }

  wake(client: object): void {
    const command = this.#commands.get(client);
    this.#commands.delete(client);
    command?.resume();
  }

  wakeAll(): void {
    for (const client of [...this.clients]) this.wake(client);
  }
}
