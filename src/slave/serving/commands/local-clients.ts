/** Lets the gateway in this process pass its clients' commands to the slave by direct calls, without a network link. */
import type { KeyChange } from '../../../common/key-change.ts';
import { partition } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { CommandStats } from '../../../redis/frontend/info/command-stats.ts';
import type { Request } from '../../../redis/resp/request.ts';
import type {
  Answering,
  ColdClient,
  LocalClient,
  LocalReads,
  LocalSlave,
  PartitionRead,
} from '../../../redis/frontend/session/local-slave.ts';
import { isAuthority } from '../../replication/replica.ts';
import { mayReadHere } from '../guards/authority.ts';
import type { BlockingCommands } from './blocking-commands.ts';
import { Client, clientHearing } from '../links/client.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { lookOf } from '../scans/whole-partitions.ts';
import { PlainReads } from './plain-reads.ts';
import { PlainWrites } from './plain-writes.ts';
import type { ColdCommands } from '../prefetch/cold-commands.ts';
import type { Transactions } from './transactions.ts';
import { Watches } from '../links/watches.ts';

const ONLY = partition(0);

interface Parts {
  readonly host: DataHost;
  readonly data: DataCommands;
  readonly transactions: Transactions;
  readonly blocking: BlockingCommands;
  readonly cold: ColdCommands;
  readonly allowFlush: boolean;
  /** Called when `wantsChanges` has changed. */
  readonly listen: () => void;
}

export class LocalClients implements LocalSlave {
  wantsChanges = false;
  onChanges: (changes: readonly KeyChange[]) => void = () => undefined;
  /** The number of local clients' commands. They bypass the slave's dispatcher, so they are counted here. */
  commandCount = 0;
  /** Shared with the gateway's links to this slave, since WATCH and EXEC may arrive by different routes. */
  readonly watches = new Watches();
  readonly #parts: Parts;
  readonly #writes: PlainWrites;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#writes = new PlainWrites(parts.host.state);
  }

  serves(isFollowerEnough: boolean): boolean {
    const { host } = this.#parts;
    const replica = host.state.replicas[ONLY];
    // With Raft, the owner may be deposed at any time, and its writes must then be retried. That is safe only with the
    // sequence numbers that writes get on the gateway's links, so direct calls are not used.
    if (replica === undefined || host.state.host.protocol.elections !== undefined) return false;
    const now = host.now();
    return isAuthority(replica, now) || (isFollowerEnough && mayReadHere(host.state, ONLY, now));
  }

  /** Whether the commands must wait for a prefetch. Commands that will be forwarded to another server need none. */
  awaitsDisk(connection: ColdClient, requests: readonly Request[]): boolean {
    const { host, cold } = this.#parts;
    const replica = host.state.replicas[ONLY];
    const isHere = replica?.role.kind === 'owner' || connection.isForReads === true;
    return cold.holds(connection, isHere ? requests : []);
  }

  clientOf(connection: Answering): LocalClient {
    const { data, transactions, blocking, allowFlush } = this.#parts;
    const client = new Client(connection);
    client.mayFlush = allowFlush;
    client.watches = this.watches;
    return {
      command: (spec, args) => {
        this.commandCount += 1;
        return data.take(client, spec, args);
      },
      transaction: (step) => {
        this.commandCount += step.kind === 'execute' ? step.commands.length : 1;
        return transactions.take(client, step);
      },
      wait: (command, wait) => {
        this.commandCount += 1;
        return blocking.wait(client, command, wait);
      },
      takeInPlace: (input, accept) => {
        const start = input.at;
        const write = this.#writes.next(input, connection.context);
        const isTaken = write !== undefined && accept(write.args, input.at - start);
        if (isTaken) data.write(client, write);
        else input.at = start;
        this.commandCount += Number(isTaken);
        return isTaken;
      },
    };
  }

  look(read: PartitionRead, hear: (reply: Reply) => void): void {
    const { host, data } = this.#parts;
    const answer = (reply: Reply): void => hear(reply instanceof Failure ? undefined : reply);
    host.atTurnEnd(() => {
      // On a link, a read waits until its pages have come from the disk.
      if (!this.serves(false) || host.state.host.tables.isCold) return hear(undefined);
      const command = lookOf(host.state, read);
      if (command instanceof Failure) return hear(undefined);
      this.commandCount += 1;
      data.ask(clientHearing(answer), command);
    });
  }

  readsFor(stats: CommandStats): LocalReads {
    const { host, data } = this.#parts;
    const reads = new PlainReads(host, stats);
    return {
      get lastCommand() {
        return reads.lastCommand;
      },
      answer: (input, output, session) => {
        const count = reads.answer(input, output, session);
        this.commandCount += count;
        if (count > 0) data.tellUse(host.now());
        return count;
      },
    };
  }

  listen(isWanted: boolean): void {
    if (isWanted === this.wantsChanges) return;
    this.wantsChanges = isWanted;
    this.#parts.listen();
  }

  unwatch(numbers: readonly number[]): boolean {
    return this.watches.forget(numbers);
  }

  atTurnEnd(then: () => void): void {
    this.#parts.host.atTurnEnd(then);
  }
}
