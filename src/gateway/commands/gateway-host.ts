/** What the commands of the gateway need from the process around them. */
import type { SlaveId } from '../../common/ids.ts';
import type { Uncertainty } from '../../common/fault.ts';
import type { Reply } from '../../common/reply.ts';
import type { UntimedInput } from '../../common/runner.ts';
import type { Answerer } from '../../redis/commands/cluster/cluster-commands.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { LibrariesChange } from '../../redis/frontend/scripting/libraries.ts';
import type { DispatcherConnection as Connection } from '../../redis/frontend/session/dispatcher.ts';
import type { UsersRequest } from '../../redis/acl/change.ts';
import type { Input } from '../gateway.ts';

/** Learns from the slaves which keys change. */
export interface ChangeSource {
  /** This gateway's name in the tags that match its commands with the slaves' change reports (`common/mark.ts`). */
  readonly name: string;
  /** Whether the slaves report all changed keys. */
  readonly isListening: boolean;
  /** Asks the slaves to report all changes. If it returns false, `then` is called once they do. */
  listen(then: () => void): boolean;
  stopListening(): void;
  /**
   * Whether all reports sent so far by slave `only`, or by all slaves, have arrived. If not, `then` is called when they
   * have.
   */
  catchUp(only: SlaveId | undefined, then: () => void): boolean;
}

/** Changes cluster-wide state. `then` is called when that is done, or with the reason if it is refused. */
type Changing<T> = (connection: Connection, wanted: T, then: (refusal: string | undefined) => void) => void;

/** The process in which the gateway runs. */
export interface GatewayHost {
  readonly changes: ChangeSource;
  /** Passes an input to the gateway's state machine. */
  feed(
    input: UntimedInput<
      Extract<
        Input,
        { readonly kind: 'commands' | 'client-closed' | 'client-gave-up' | 'tell' | 'client-returned' }
      >
    >,
  ): void;
  /** Answers `PIAZZA subcommand …`. */
  admin(connection: Connection, arg: Buffer, args: readonly Buffer[]): void;
  /** The gateway's address for CLUSTER NODES. */
  address(): Omit<Answerer & { readonly kind: 'gateway' }, 'kind'>;
  /** Answers CLUSTER … and KEYRANGE, if the gateway is part of a slave and appears to clients as that slave. */
  readonly clusterReply:
    | ((spec: CommandSpec, args: readonly Buffer[], database: number) => Reply)
    | undefined;
  /** Called whenever a client gets an UNCERTAIN error, which says that the outcome of its write is unknown. */
  readonly uncertain?: ((what: Uncertainty) => void) | undefined;
  /** Undefined if users cannot be changed here. */
  readonly changeUsers?: Changing<UsersRequest> | undefined;
  readonly changeLibraries?: Changing<LibrariesChange> | undefined;
}
