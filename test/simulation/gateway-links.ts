/** A simulated gateway's links to a slave, and their names. */
import type { SlaveId } from '../../src/common/ids.ts';
import { batchLinkOf, largeLinkOf, type LinkName } from '../../src/gateway/state.ts';
import type { RequestParser } from '../../src/redis/resp/request.ts';
import type { Connection } from './connection.ts';
import type { SlaveProcess } from './slave.ts';

export type Purpose = 'usual' | 'large' | 'steps' | 'changes' | 'reads';

export const PURPOSES: readonly Purpose[] = ['usual', 'large', 'steps', 'changes', 'reads'];

export interface SlaveLink {
  readonly slave: SlaveProcess;
  readonly purpose: Purpose;
  /** Of the process that it was made to. */
  readonly nonce: string;
  readonly parser: RequestParser;
  connection: Connection | undefined;
  isGreeted: boolean;
  isWanted: boolean;
}

/** Links for commands have the names that the machine gives them. */
export const nameOf = (slave: SlaveId, purpose: Purpose): string =>
  purpose === 'reads' || purpose === 'changes' ? `${slave} ${purpose}` : commandLinkOf(slave, purpose);

export const commandLinkOf = (slave: SlaveId, purpose: Purpose): LinkName =>
  purpose === 'large' ? largeLinkOf(slave) : purpose === 'steps' ? batchLinkOf(slave) : slave;
