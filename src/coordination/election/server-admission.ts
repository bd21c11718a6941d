/**
 * Decides whether another coordination server may connect. It may not if it belongs to another cluster,
 * or if its metadata log has diverged from ours because an operator ran `force-quorum` on one side (J13).
 */
import type { SlaveId } from '../../common/ids.ts';
import {
  type EpochHistory,
  isAheadOfForced,
  LOST_QUORUM,
  supersedes,
} from '../../common/metadata-log/forced-quorum.ts';
import type { ServerHello } from '../../common/message/servers.ts';

/** What the server that decides knows of itself. */
export interface AdmittingServer {
  readonly address: string;
  readonly clusterId: string | undefined;
  readonly history: EpochHistory | undefined;
  /** Whether this server leads, or is in contact with a leader. */
  readonly isLed: boolean;
  readonly isRegistered: (slave: SlaveId) => boolean;
}

export interface ServerRefusal {
  readonly why: string;
  /**
   * The side that must not lead, because the other side is a forced quorum with a leader. The slaves of the side that
   * resigns then connect to that leader, which tells them to stop.
   */
  readonly resigns: 'this-server' | 'other-server' | undefined;
}

/** Undefined if the server that has sent `hello` is admitted. */
export function serverRefusalOf(hello: ServerHello, own: AdmittingServer): ServerRefusal | undefined {
  const mismatch = mismatchOf(hello, own);
  const why = mismatch ?? divergenceOf(hello, own);
  if (why === undefined) return undefined;
  if (mismatch === undefined && prevails(hello, own)) return { why, resigns: 'this-server' };
  return {
    why,
    resigns: hello.clusterId === own.clusterId && prevails(own, hello) ? 'other-server' : undefined,
  };
}

type Side = Pick<ServerHello, 'history' | 'isLed'>;

const prevails = ({ isLed, history }: Side, { history: other }: Side): boolean =>
  isLed && history !== undefined && other !== undefined && supersedes(history, other);

function mismatchOf(
  { clusterId }: ServerHello,
  { clusterId: ours, address }: AdmittingServer,
): string | undefined {
  if (ours === undefined || clusterId === undefined || clusterId === ours) return undefined;
  return (
    `belongs to another cluster (${clusterId}), but ${address} belongs to ${ours}: ` +
    'correct --coordination, or start the one that is wrong with an empty --dir. Keep the directory that has your keys'
  );
}

/**
 * Neither of two diverged logs may overwrite the other. A server whose slave has already registered here is admitted,
 * since that slave's data does not depend on the diverged log.
 */
function divergenceOf(
  { history: theirs, beside }: ServerHello,
  { history: ours, isRegistered }: AdmittingServer,
): string | undefined {
  if (ours === undefined || theirs === undefined) return undefined;
  if (isAheadOfForced(ours, theirs))
    return `belongs to a forced quorum, which lacks changes that the other server knows: ${LOST_QUORUM}`;
  if (!isAheadOfForced(theirs, ours) || (beside !== undefined && isRegistered(beside))) return undefined;
  return `has metadata changes that were lost in a forced quorum: ${LOST_QUORUM}`;
}
