/**
 * Formats a client as one line for CLIENT LIST, CLIENT INFO and ACL LOG. The fields and their order are those of Valkey
 * 9.1, because client libraries fail if a field is missing.
 *
 * Some fields are constant: file descriptors are not exposed (`fd`), and client buffers have no spare capacity or
 * fixed-size part (`qbuf-free`, `rbs`, `rbp`, `obl`).
 */
import { decoded } from '../../../common/text/decoded.ts';
import { textOf } from '../../resp/errors.ts';
import type { Session, Standing } from '../session/session.ts';

/** The client's line. Pass `command` to show a refused command, which is not recorded in `session.lastCommand`. */
export function describe(
  session: Session,
  standing: Standing,
  nowMs: number,
  command = session.lastCommand,
): string {
  const { channels, patterns, shardChannels, queued, queuedBytes, redirect } = standing;
  const { outputBytes } = session;
  // `inputBytes` includes `keptBytes`, but is updated only after a batch, so the difference can be negative.
  const inputBytes = Math.max(0, session.inputBytes - standing.keptBytes);
  const fields: readonly (readonly [string, string | number])[] = [
    ['id', session.id],
    ['addr', session.remoteAddress],
    ['laddr', session.localAddress],
    ['fd', -1],
    ['name', session.name],
    ['age', secondsSince(session.openedAtMs, nowMs)],
    ['idle', secondsSince(session.lastActiveAtMs, nowMs)],
    ['flags', flagsOf(session, standing)],
    ['capa', session.takesRedirects === true ? 'r' : ''],
    ['db', session.database],
    ['sub', channels],
    ['psub', patterns],
    ['ssub', shardChannels],
    ['multi', queued ?? -1],
    ['watch', standing.watched],
    ['qbuf', inputBytes],
    ['qbuf-free', 0],
    ['argv-mem', 0],
    ['multi-mem', queuedBytes],
    ['rbs', 0],
    ['rbp', 0],
    ['obl', 0],
    // All pending output is reported as a single list item.
    ['oll', outputBytes > 0 ? 1 : 0],
    ['omem', outputBytes],
    ['tot-mem', inputBytes + standing.keptBytes + outputBytes],
    ['events', outputBytes > 0 ? 'rw' : 'r'],
    ['cmd', command === '' ? 'NULL' : command],
    ['user', session.user?.name ?? '(none)'],
    ['redir', redirect],
    ['resp', session.protocol],
    ['lib-name', session.libName],
    ['lib-ver', session.libVersion],
    ['tot-net-in', session.traffic.read],
    ['tot-net-out', session.traffic.written],
    ['tot-cmds', Math.max(0, session.commandCount - session.pending)],
  ];
  return fields.map(([field, value]) => `${field}=${value}`).join(' ');
}

/**
 * The line for a client of which only the user and the command are known. It has the numeric fields that libraries
 * need.
 */
export const describeUnknown = (user: string, [command]: readonly Buffer[]): string =>
  'id=0 addr=?:0 laddr=?:0 fd=-1 name= age=0 idle=0 flags=N db=0 sub=0 psub=0 ssub=0 multi=-1 qbuf=0 qbuf-free=0 ' +
  `argv-mem=0 multi-mem=0 obl=0 oll=0 omem=0 tot-mem=0 events=r cmd=${textOf(command).toLowerCase()} user=${user}`;

/** Elapsed seconds, clamped to 0 in case the clock was set back. */
const secondsSince = (thenMs: number, nowMs: number): number =>
  Math.max(0, Math.floor((nowMs - thenMs) / 1_000));

export function flagsOf(
  { subscriptions, readOnly, remoteAddress, isNoEvict, isNoTouch }: Session,
  { isMonitor, isWaiting, queued, tracking }: Standing,
): string {
  const flags = [
    isMonitor ? 'O' : '',
    subscriptions > 0 ? 'P' : '',
    queued === undefined ? '' : 'x',
    isWaiting ? 'b' : '',
    tracking,
    remoteAddress.startsWith('/') ? 'U' : '',
    readOnly ? 'r' : '',
    isNoEvict ? 'e' : '',
    isNoTouch ? 'T' : '',
  ].join('');
  return flags === '' ? 'N' : flags;
}

/** Names a client in events. The dashboard names its connection after the browser's address. */
export const clientNameOf = ({ user, remoteAddress, name }: Session): string =>
  `${decoded(user?.name ?? 'nobody')} at ${remoteAddress}${name === '' ? '' : ` (${name})`}`;
