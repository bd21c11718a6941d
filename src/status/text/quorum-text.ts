/** Describes the metadata log's leader and voters (replicas) for operators. */
import type { QuorumStatus } from '../../common/message/admin.ts';

/** A coordination server's name in messages. `address` is given if there are several servers. */
export const serverName = (address?: string): string =>
  address === undefined ? 'the coordination server' : `coordination server ${address}`;

export function quorumText({
  leader,
  keepers: voters,
  away,
  critical,
  hasMachines,
  trouble,
}: QuorumStatus): string {
  const leads = leader === undefined ? '' : `${leader} leads; `;
  const here = `the metadata log is kept by ${listed(voters)}`;
  const gone = away === 0 ? '' : ` and ${away} more that cannot be reached`;
  const what = hasMachines === true ? 'machine' : 'directory';
  const warning = critical.length === 0 ? '' : `; do not lose the ${what} of ${listed(critical, 'or')} now`;
  return trouble ?? `${leads}${here}${gone}${warning}`;
}

function listed(names: readonly string[], word = 'and'): string {
  const [last = 'nobody', ...before] = [...names].reverse();
  return before.length === 0 ? last : `${before.reverse().join(', ')} ${word} ${last}`;
}
