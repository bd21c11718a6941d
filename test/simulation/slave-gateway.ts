/**
 * The gateway in a slave's process, as in `piazza-server`: worlds with one partition have one in each slave. It stands for one
 * Redis, and hands commands to its slave without a connection while that is the owner. With several partitions it uses links alone.
 */
import type { SlaveId } from '../../src/common/ids.ts';
import type { Instant } from '../../src/common/time.ts';
import type { ClusterSettings } from '../../src/common/view.ts';
import type { Routed } from '../../src/gateway/routing.ts';
import { commandOf } from '../../src/redis/commands/registry.ts';
import type { LocalSlave } from '../../src/redis/frontend/session/local-slave.ts';
import type { Connection } from './connection.ts';
import type { Coverage } from './coverage.ts';
import { commandIn } from './databases.ts';
import { DirectInvariants } from './direct-invariants.ts';
import { GatewayDispatcher, type Within } from './gateway-dispatcher.ts';
import type { SlaveProcess } from './slave.ts';
import type { Cuts } from './weather.ts';

interface SlaveGatewayDeps {
  readonly slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  readonly cuts: Cuts;
  readonly settings: ClusterSettings;
  readonly coverage: Coverage;
}

export function gatewayIn(
  slave: SlaveProcess,
  { slaves, cuts, settings, coverage }: SlaveGatewayDeps,
): GatewayDispatcher {
  const within = settings.partitions === 1 ? new WithinSlave(slave, coverage) : undefined;
  const options = { name: slave.id, id: () => slave.directory.store, cuts, settings, within };
  return new GatewayDispatcher(slave.process, slaves, { readFrom: 'owner', ...options });
}

/** Also counts which way commands take. */
class WithinSlave implements Within {
  readonly #slave: SlaveProcess;
  readonly #coverage: Coverage;
  readonly #invariants = new DirectInvariants();
  /** What the gateway is doing: it takes a read, or forwards what the slave has refused. */
  #doing: 'read' | 'refused' | undefined;

  constructor(slave: SlaveProcess, coverage: Coverage) {
    this.#slave = slave;
    this.#coverage = coverage;
  }

  get slave(): SlaveId {
    return this.#slave.id;
  }

  get busyAt(): Instant {
    return this.#slave.busyAt;
  }

  local(): LocalSlave {
    const { local } = this.#slave.commands;
    return {
      set onChanges(hear: LocalSlave['onChanges']) {
        local.onChanges = hear;
      },
      serves: (isFollowerEnough) => local.serves(isFollowerEnough),
      clientOf: (connection) => {
        const client = this.#invariants.observed(local.clientOf(connection), connection);
        const command: typeof client.command = (spec, args) => {
          this.#coverage.commandsDirect += 1;
          client.command(spec, args);
        };
        return { ...client, command };
      },
      look: (read, hear) => local.look(read, hear),
      readsFor: (figures) => local.readsFor(figures),
      unwatch: (numbers) => local.unwatch(numbers),
      listen: (isWanted) => local.listen(isWanted),
      atTurnEnd: (then) => local.atTurnEnd(() => this.#do('refused', then)),
    };
  }

  serve(connection: Connection, args: readonly Buffer[], handle: () => void): void {
    const [name] = commandIn(args);
    const isRead = name !== undefined && commandOf(name)?.kind === 'read';
    this.#slave.serve(connection, () => this.#do(isRead ? 'read' : undefined, handle));
  }

  forwards(commands: readonly Routed[]): void {
    if (this.#doing === 'refused') this.#invariants.checkForwarded(commands);
    if (this.#doing === 'refused') this.#coverage.refusedAndForwarded += commands.length;
    if (this.#doing === 'read' && commands.some((routed) => 'write' in routed && routed.write))
      this.#coverage.readsAsTransactions += 1;
  }

  #do(doing: 'read' | 'refused' | undefined, happen: () => void): void {
    this.#doing = doing;
    happen();
    this.#doing = undefined;
  }
}
