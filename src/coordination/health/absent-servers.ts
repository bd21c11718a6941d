/** Tells operators of other coordination servers that have died or fallen silent, and of their return. */
import { serverName } from '../../status/text/quorum-text.ts';
import { isStopped } from '../membership/stepping-down.ts';
import { type Input, note, type State } from '../state.ts';
import { named, phrase } from '../../common/text/phrase.ts';

/** `addresses` lists all servers that cannot be reached now. */
export function onAbsentServers(
  state: State,
  { addresses, beside }: Input & { kind: 'absent-servers' },
): void {
  const before = state.absentServers;
  state.absentServers = addresses;
  for (const address of addresses.filter((one) => !before.includes(one))) {
    const slave = beside?.get(address);
    if (slave !== undefined && isStopped(state, slave))
      note(state, 'server-down', phrase`${named(serverName(address))} was stopped`);
    else
      note(state, 'server-down', phrase`${named(serverName(address))} is down, or cannot be reached`, {
        level: 'warn',
      });
  }
  for (const address of before.filter((one) => !addresses.includes(one)))
    note(state, 'server-up', phrase`${named(serverName(address))} is up again`);
}
