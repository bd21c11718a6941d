/** A connection and a process made of plain records, and commands said to them as text. */
import { openUsers } from '../../../src/redis/acl/users.ts';
import { interpreter, openAccounts } from '../../support/fakes/dispatcher-options.ts';
import { HandClock } from '../../support/fakes/hand-clock.ts';
import { checkCommand } from '../../../src/redis/commands/check.ts';
import type { Standing } from '../../../src/redis/frontend/session/session.ts';
import { ClientPause } from '../../../src/redis/frontend/client/client-pause.ts';
import {
  type Session,
  sessionCommandOf,
  type SessionDeps,
} from '../../../src/redis/frontend/session/session-commands.ts';
import { HotKeys } from '../../../src/redis/frontend/hot-keys/hot-keys.ts';
import { CommandStats } from '../../../src/redis/frontend/info/command-stats.ts';
import { Settings } from '../../../src/redis/settings/settings.ts';
import { LatencyMonitor } from '../../../src/redis/frontend/info/latency-monitor.ts';
import { SlowLog } from '../../../src/redis/frontend/info/slow-log.ts';
import { Tracking } from '../../../src/redis/frontend/tracking/tracking.ts';
import { BlockedClients } from '../../../src/redis/frontend/blocking/blocked-clients.ts';
import { noLibraries } from '../../../src/redis/frontend/scripting/libraries.ts';
import { ScriptCache } from '../../../src/redis/frontend/scripting/script-cache.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';

export interface FakeSession extends Session {
  isClosing: boolean;
}

export const fakeSession = (id = 7): FakeSession => ({
  id,
  protocol: 2,
  database: 0,
  name: '',
  libName: '',
  libVersion: '',
  lastCommand: '',
  commandCount: 0,
  pending: 0,
  traffic: { read: 0, written: 0 },
  remoteAddress: '127.0.0.1:50000',
  localAddress: '127.0.0.1:7001',
  openedAtMs: 1_000,
  lastActiveAtMs: 3_000,
  inputBytes: 0,
  outputBytes: 0,
  isForReads: false,
  readOnly: false,
  subscriptions: 0,
  muted: 0,
  isNoEvict: false,
  isNoTouch: false,
  isClosing: false,
  user: openUsers.get('default'),
  nextReply: 0,
  push: () => undefined,
  firstUnwritten: 0,
  pushFirst: () => undefined,
  pushBefore: () => undefined,
  closeAfterReplies() {
    this.isClosing = true;
  },
  closeAfterThis() {
    this.isClosing = true;
  },
});

const NOTHING_SPECIAL: Standing = {
  channels: 0,
  patterns: 0,
  shardChannels: 0,
  queued: undefined,
  queuedBytes: 0,
  keptBytes: 0,
  watched: 0,
  isMonitor: false,
  isWaiting: false,
  tracking: '',
  redirect: -1,
};

export const depsOf = (...sessions: readonly Session[]): SessionDeps => ({
  version: '0.1.0',
  nowMs: 4_500,
  settings: new Settings(),
  stats: new CommandStats(),
  databases: 16,
  info: () => [['Server', [['redis_version', '7.0.15']]]],
  sessions: () => sessions,
  sessionOf: (id) => sessions.find((session) => session.id === id),
  standingOf: () => NOTHING_SPECIAL,
  sentinel: undefined,
  slowLog: new SlowLog(),
  hotKeys: new HotKeys({
    clock: new HandClock(),
    random: () => 0,
    sharding: () => undefined,
    info: () => [],
  }),
  latencyMonitor: new LatencyMonitor(),
  pause: new ClientPause({ now: () => 0, after: () => undefined }, interpreter()),
  tracking: new Tracking(),
  blocked: new BlockedClients({ after: () => () => undefined }),
  accounts: openAccounts(),
  scripts: new ScriptCache(),
  libraries: noLibraries,
});

export function replyOf(line: string, session: Session, deps = depsOf(session)): Reply {
  const args = line.split(' ').map((arg) => Buffer.from(arg === "''" ? '' : arg));
  const checked = checkCommand(args);
  return checked instanceof Failure ? checked : sessionCommandOf(checked.spec)?.(args, session, deps);
}

/** The reply as it goes over the wire, line ends as blanks. */
export const wireOf = (line: string, session: Session = fakeSession(), deps = depsOf(session)): string =>
  encodeReply(replyOf(line, session, deps), session.protocol)
    .toString()
    .trimEnd()
    .replaceAll('\r\n', ' ');

/** The bytes of a bulk string as text. */
export const bulkText = (reply: Reply): string =>
  reply instanceof Buffer ? reply.toString() : `no text: ${typeof reply}`;

export const elementsOf = (reply: Reply): readonly Reply[] => (isList(reply) ? reply : []);

const isList = (reply: Reply): reply is readonly Reply[] => Array.isArray(reply);
