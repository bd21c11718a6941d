/** The forms of CONFIG that must wait for the leader or for a disk. */
import type { OtherClients } from '../client/other-clients.ts';
import { answerRewrite } from './config-rewrite.ts';
import type { Settings } from '../../settings/settings.ts';
import { passOnMaxmemoryChange } from './maxmemory-change.ts';
import type { DispatcherConnection } from '../session/role.ts';
import type { Queued } from '../transactions/transaction.ts';

/** Handles such a command. Returns false for any other. */
export const takesSlowConfig = (
  connection: DispatcherConnection,
  command: Queued,
  settings: Settings,
  others: OtherClients | undefined,
): boolean =>
  passOnMaxmemoryChange(connection, command, settings) ||
  answerRewrite(connection, command, settings, others);
