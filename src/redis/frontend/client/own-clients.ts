/**
 * Commands such as CLIENT LIST and INFO cover the whole cluster, so the server that runs them sends subrequests
 * ("questions") to the other servers (`other-clients.ts`). This file answers them for this server. They arrive only
 * over server-to-server connections, and the sender has already checked the calling client's ACL.
 *
 * | question | answer |
 * | --- | --- |
 * | `client version subcommand …` | the reply of CLIENT. `version` is the sender's pause version (`shared-pause.ts`) |
 * | `counts sections`, `counts details` | statistics (`info/other-reports.ts`), sent after any new log entries |
 * | `hotkeys subcommand …` | the reply of HOTKEYS; for GET, this machine's result (`hot-keys/machines.ts`) |
 * | `reset-counts`, `reset-spikes event …` | OK, after CONFIG RESETSTAT or LATENCY RESET here |
 * | `rewritten` | OK or an error, once this machine has written its `redis.conf` |
 * | `trace name` | the lines for MONITOR of a script that has run here (`script-traces.ts`), or 0 |
 * | `is-blocked id` | 1 or 0 |
 * | `target id` | 1 if the client is here. It is then sent invalidations (`tracking/redirects.ts`) |
 *
 * Only the machines of one Redis share *reports*: statistics, logs, hot keys and MONITOR. Any other gateway answers
 * questions about them with nil.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { OK, type Reply } from '../../../common/reply.ts';
import { textOf } from '../../resp/errors.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Subscribers } from '../pubsub/subscribers.ts';
import type { Item } from '../../mesh/frames.ts';
import { type Participant, slaveIn } from '../../mesh/machines.ts';
import type { PubSub } from '../pubsub/pubsub.ts';
import { replyOfRewrite } from '../../settings/rewrites.ts';
import { answerToMachine } from '../hot-keys/machines.ts';
import { answerWith, OtherReports } from '../info/other-reports.ts';
import { SharedLogs } from '../info/shared-logs.ts';
import { ownReport, resetCounts } from '../info/whole-info.ts';
import type { SessionDeps } from '../session/session.ts';
import { Redirects } from '../tracking/redirects.ts';
import { LocalClients, unknownQuestion } from './local-clients.ts';

/** What this file needs from `dispatcher.ts`. */
export interface OwnClientsDeps extends SessionDeps {
  readonly pubsub: PubSub;
  readonly subscribers: Subscribers;
}

export const argsOf = (...args: readonly string[]): readonly Buffer[] => args.map((arg) => Buffer.from(arg));

export class OwnClients implements Participant {
  readonly redirects: Redirects;
  readonly #dispatcher: OwnClientsDeps;
  /** Both are undefined unless this server shares its reports. */
  readonly reports: OtherReports | undefined;
  readonly #logs: SharedLogs | undefined;
  readonly #local: LocalClients;

  constructor(dispatcher: OwnClientsDeps, sharesReports: boolean) {
    this.#dispatcher = dispatcher;
    this.#local = new LocalClients(dispatcher);
    this.redirects = new Redirects(dispatcher.pubsub.machines, dispatcher.tracking);
    this.reports = sharesReports ? new OtherReports(dispatcher.pubsub.machines) : undefined;
    this.#logs = sharesReports ? sharedLogsOf(dispatcher) : undefined;
    dispatcher.tracking.trackingClients.remoteTargetOf = (id) => this.redirects.targetOf(id);
    dispatcher.subscribers.monitors.isShared = sharesReports;
    dispatcher.pubsub.machines.join(this);
    if (dispatcher.pubsub.isMeeting) dispatcher.pubsub.whenMet(dispatcher.pause.awaitOthers());
  }

  get sharesReports(): boolean {
    return this.reports !== undefined;
  }

  /** Builds the request that forwards a CLIENT or HOTKEYS command to the other servers, after it has run here. */
  questionOf([name = EMPTY, ...args]: readonly Buffer[]): readonly Buffer[] {
    if (isKeyword(name, 'hotkeys')) return [...argsOf('hotkeys'), ...args];
    const version = this.#local.pause.versionFor(args[0], this.#dispatcher.nowMs);
    return [...argsOf('client', `${version}`), ...args];
  }

  allShared(): readonly Item[] {
    const pause = this.#local.pause.item;
    if (this.#logs === undefined) return [pause];
    return [pause, this.#dispatcher.subscribers.monitors.item, ...this.#logs.items];
  }

  answer(args: readonly Buffer[], machine: string, then: (reply: Reply) => void): void {
    if (!isKeyword(args[0] ?? EMPTY, 'rewritten'))
      return then(this.#local.replyTo(args) ?? this.#replyTo(args, machine));
    const { settings, pubsub } = this.#dispatcher;
    if (settings.saveInCluster !== undefined) return then(OK);
    settings.rewrites.follow((failure) =>
      then(replyOfRewrite(failure && `at ${slaveIn(pubsub.name ?? '')}: ${failure}`)),
    );
  }

  #replyTo([kind = EMPTY, ...args]: readonly Buffer[], machine: string): Reply {
    if (!isKeyword(kind, 'target')) return this.sharesReports ? this.#aboutMachine(kind, args) : undefined;
    const session = this.#dispatcher.sessionOf(Number(args[0]?.toString('latin1')));
    if (session !== undefined) this.redirects.named(session, machine);
    return Number(session !== undefined);
  }

  /** Answers a request about the server's reports. */
  #aboutMachine(kind: Buffer, args: readonly Buffer[]): Reply {
    const dispatcher = this.#dispatcher;
    switch (textOf(kind)) {
      case 'hotkeys':
        return answerToMachine([kind, ...args], dispatcher.hotKeys);
      case 'counts':
        this.#logs?.flush();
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
        return unknownQuestion;
    }
  }

  heard(item: Item, machine: string): void {
    if (item.kind === 'log') return this.#logs?.heard(item);
    this.#local.heard(item);
    if (this.sharesReports) this.#dispatcher.subscribers.monitors.heard(item, machine);
    this.redirects.heard(item);
  }

  lost(machine: string): void {
    this.reports?.lost(machine);
    this.#dispatcher.subscribers.monitors.lost(machine);
    this.redirects.lost(machine);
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
