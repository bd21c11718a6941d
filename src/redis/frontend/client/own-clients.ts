/**
 * Commands such as CLIENT LIST and INFO cover the whole cluster, so the server that runs them sends subrequests
 * ("questions") to the other servers (`other-clients.ts`). This file answers them for this server. They arrive only
 * over server-to-server connections, and the sender has already checked the calling client's ACL.
 *
 * | question | answer |
 * | --- | --- |
 * | `client version subcommand …` | the reply of CLIENT. `version` is the sender's pause version (see below) |
 * | `counts sections`, `counts details` | statistics (`info/other-reports.ts`), sent after any new log entries |
 * | `hotkeys subcommand …` | the reply of HOTKEYS; for GET, this machine's result (`hot-keys/machines.ts`) |
 * | `reset-counts`, `reset-spikes event …` | OK, after CONFIG RESETSTAT or LATENCY RESET here |
 * | `rewritten` | OK or an error, once this machine has written its `redis.conf` |
 * | `trace name` | the lines for MONITOR of a script that has run here (`script-traces.ts`), or 0 |
 * | `is-blocked id` | 1 or 0 |
 * | `target id` | 1 if the client is here. It is then sent invalidations (`tracking/redirects.ts`) |
 *
 * Servers also send each other their CLIENT PAUSE state whenever they connect. Every PAUSE and UNPAUSE increments a
 * version, so that a server that missed an UNPAUSE cannot reinstate the pause.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Subscribers } from '../pubsub/subscribers.ts';
import { type Item, itemOf, numberIn } from '../../mesh/frames.ts';
import { type Participant, slaveIn } from '../../mesh/machines.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import { replyOfRewrite } from '../../settings/rewrites.ts';
import { answerToMachine } from '../hot-keys/machines.ts';
import { answerWith, OtherReports } from '../info/other-reports.ts';
import { SharedLogs } from '../info/shared-logs.ts';
import { ownReport, resetCounts } from '../info/whole-info.ts';
import type { SessionDeps } from '../session/session.ts';
import { Redirects } from '../tracking/redirects.ts';
import { aboutOthers } from './client-commands.ts';

/** What this file needs from `dispatcher.ts`. */
export interface OwnClientsDeps extends SessionDeps {
  readonly pubsub: PubSub;
  readonly subscribers: Subscribers;
}

const unknownQuestion = new Failure('ERR invalid request from another machine');

export const argsOf = (...args: readonly string[]): readonly Buffer[] => args.map((arg) => Buffer.from(arg));

const isAboutPause = (arg: Buffer = EMPTY): boolean => isKeyword(arg, 'pause') || isKeyword(arg, 'unpause');

export class OwnClients implements Participant {
  readonly redirects: Redirects;
  readonly #dispatcher: OwnClientsDeps;
  readonly reports: OtherReports;
  readonly #logs: SharedLogs;
  #pauseVersion = 0;

  constructor(dispatcher: OwnClientsDeps) {
    this.#dispatcher = dispatcher;
    this.redirects = new Redirects(dispatcher.pubsub.machines, dispatcher.tracking);
    this.reports = new OtherReports(dispatcher.pubsub.machines);
    this.#logs = sharedLogsOf(dispatcher);
    dispatcher.tracking.trackingClients.remoteTargetOf = (id) => this.redirects.targetOf(id);
    dispatcher.subscribers.monitors.isShared = true;
    dispatcher.pubsub.machines.join(this);
  }

  /** Builds the request that forwards a CLIENT or HOTKEYS command to the other servers, after it has run here. */
  questionOf([name = EMPTY, ...args]: readonly Buffer[]): readonly Buffer[] {
    if (isKeyword(name, 'hotkeys')) return [...argsOf('hotkeys'), ...args];
    if (isAboutPause(args[0])) this.#pauseVersion += 1;
    return [...argsOf('client', `${this.#pauseVersion}`), ...args];
  }

  allShared(): readonly Item[] {
    const { leftMs, isForAll } = this.#dispatcher.pause.state;
    const pause = itemOf('pause', `${this.#pauseVersion}`, `${leftMs} ${isForAll ? 'all' : 'write'}`);
    return [pause, this.#dispatcher.subscribers.monitors.item, ...this.#logs.items];
  }

  answer(args: readonly Buffer[], machine: string, then: (reply: Reply) => void): void {
    if (!isKeyword(args[0] ?? EMPTY, 'rewritten')) return then(this.#replyTo(args, machine));
    const { settings, pubsub } = this.#dispatcher;
    settings.rewrites.follow((failure) =>
      then(replyOfRewrite(failure && `at ${slaveIn(pubsub.name ?? '')}: ${failure}`)),
    );
  }

  #replyTo([kind = EMPTY, ...args]: readonly Buffer[], machine: string): Reply {
    if (isKeyword(kind, 'client')) return this.#run(args);
    if (isKeyword(kind, 'hotkeys')) return answerToMachine([kind, ...args], this.#dispatcher.hotKeys);
    const told = this.#aboutMachine(kind, args);
    if (told !== undefined) return told;
    const session = this.#dispatcher.sessionOf(Number(args[0]?.toString('latin1')));
    if (isKeyword(kind, 'is-blocked'))
      return Number(session !== undefined && this.#dispatcher.blocked.isWaiting(session));
    if (!isKeyword(kind, 'target')) return unknownQuestion;
    if (session !== undefined) this.redirects.named(session, machine);
    return Number(session !== undefined);
  }

  /** Answers a request about the server as a whole. Returns undefined for a request about a single client. */
  #aboutMachine(kind: Buffer, args: readonly Buffer[]): Reply {
    const dispatcher = this.#dispatcher;
    switch (textOf(kind)) {
      case 'counts':
        this.#logs.flush();
        return answerWith(ownReport(dispatcher, isKeyword(args[0] ?? EMPTY, 'details')));
      case 'trace':
        return dispatcher.subscribers.monitors.traceNamed(textOf(args[0]));
      case 'reset-counts':
        resetCounts(dispatcher);
        return OK;
      case 'reset-spikes':
        dispatcher.latencyMonitor.reset(args.map(textOf));
        return OK;
      default:
        return undefined;
    }
  }

  heard(item: Item, machine: string): void {
    if (item.kind === 'log') return this.#logs.heard(item);
    if (item.kind === 'pause') return this.#onPause(item);
    this.#dispatcher.subscribers.monitors.heard(item, machine);
    this.redirects.heard(item);
  }

  lost(machine: string): void {
    this.reports.lost(machine);
    this.#dispatcher.subscribers.monitors.lost(machine);
    this.redirects.lost(machine);
  }

  /** Runs another machine's CLIENT command. `args` has the pause version in place of the command's name. */
  #run(args: readonly Buffer[]): Reply {
    const [version = EMPTY, arg] = args;
    if (isAboutPause(arg)) this.#pauseVersion = Math.max(this.#pauseVersion, numberIn(version) ?? 0);
    return aboutOthers(args, this.#dispatcher) ?? unknownQuestion;
  }

  #onPause({ name, value }: Item): void {
    const version = numberIn(name) ?? 0;
    if (version <= this.#pauseVersion) return;
    this.#pauseVersion = version;
    const [leftMs, mode] = value.toString('latin1').split(' ');
    this.#dispatcher.pause.adopt({ leftMs: Number(leftMs), isForAll: mode === 'all' });
  }
}

function sharedLogsOf({ slowLog, stats, accounts, settings, pubsub }: OwnClientsDeps): SharedLogs {
  const logs = {
    slow: { log: slowLog.log, entriesMax: () => settings.tuning.slowLog.entriesMax },
    'large-request': {
      log: stats.largeRequests.log,
      entriesMax: () => settings.tuning.clients.largeRequests.entriesMax,
    },
    'large-reply': {
      log: stats.largeReplies.log,
      entriesMax: () => settings.tuning.clients.largeReplies.entriesMax,
    },
    acl: { log: accounts.log.log, entriesMax: () => accounts.log.entriesMax },
  };
  return new SharedLogs(logs, pubsub.name ?? '', pubsub.machines);
}
