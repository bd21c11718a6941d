/**
 * A client in one line, for CLIENT LIST, CLIENT INFO and ACL LOG: the fields of Redis 7.0 in its order, then what newer
 * versions and Piazza add. Libraries fail if one of them is missing.
 *
 * Some fields are always the same: sockets have no number here (`fd`), and a client's buffers have no spare room and no
 * parts of a fixed size (`qbuf-free`, `rbs`, `rbp`, `obl`).
 */
import type { Session, Standing } from '../session.ts';

export function describe(session: Session, standing: Standing, nowMs: number): string {
  const { channels, patterns, shardChannels, queued, queuedBytes, redirect } = standing;
  const { outputBytes } = session;
  // These include what is kept, but only since the last commands were handed over.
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
    ['db', session.database],
    ['sub', channels],
    ['psub', patterns],
    ['ssub', shardChannels],
    ['multi', queued ?? -1],
    ['qbuf', inputBytes],
    ['qbuf-free', 0],
    ['argv-mem', 0],
    ['multi-mem', queuedBytes],
    ['rbs', 0],
    ['rbp', 0],
    ['obl', 0],
    // All that waits for the client counts as one piece.
    ['oll', outputBytes > 0 ? 1 : 0],
    ['omem', outputBytes],
    ['tot-mem', inputBytes + standing.keptBytes + outputBytes],
    ['events', outputBytes > 0 ? 'rw' : 'r'],
    ['cmd', session.lastCommand === '' ? 'NULL' : session.lastCommand],
    ['user', session.user?.name ?? '(none)'],
    ['redir', redirect],
    ['resp', session.protocol],
    ['lib-name', session.libName],
    ['lib-ver', session.libVersion],
    ['tot-cmds', session.commandCount],
  ];
  return fields.map(([field, value]) => `${field}=${value}`).join(' ');
}

/** The clock may have been set back in the meantime. */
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

/** As events name a client. The dashboard gives its connection the name of the browser's address. */
export const clientNameOf = ({ user, remoteAddress, name }: Session): string =>
  `${user?.name ?? 'nobody'} at ${remoteAddress}${name === '' ? '' : ` (${name})`}`;
