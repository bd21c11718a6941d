/** Tells operators of other coordination servers that have died or fallen silent, and of their return. */
import { serverName } from '../../common/keeping-text.ts';
import { note, type State } from '../state.ts';

/** `addresses`: of all that cannot be reached now. */
export function onAbsentServers(state: State, addresses: readonly string[]): void {
  const before = state.absentServers;
  state.absentServers = addresses;
  for (const address of addresses.filter((one) => !before.includes(one)))
    note(state, 'server-down', `${serverName(address)} is down, or cannot be reached`, { level: 'warn' });
  for (const address of before.filter((one) => !addresses.includes(one)))
    note(state, 'server-up', `${serverName(address)} is up again`);
}
