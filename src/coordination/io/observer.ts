/**
 * The observer: answers status queries about the cluster, over RESP and over HTTP.
 *
 * Replies are computed from the coordinator's state, and cached until that may have changed, because dashboards and
 * tests poll many times a second. The observer changes nothing itself: it passes admin commands to the coordinator.
 */
import { Memo } from '../reporting/memo.ts';
import { textOf, wrongArity } from '../../redis/resp/errors.ts';
import { isHandledAt, type NameAt, piazzaSubcommandOf } from '../../redis/resp/piazza/subcommands.ts';
import {
  evictionSections,
  type InfoSection,
  type KeyCount,
  keyspaceSection,
  withExpiring,
} from '../../redis/frontend/info/info.ts';
import { keyRangesOf } from '../../redis/commands/cluster/key-ranges.ts';
import { DatabaseCounts, type Keyspace } from '../../common/database-counts.ts';
import { slaveId } from '../../common/ids.ts';
import {
  admin,
  type QuorumStatus,
  type Safety,
  type SlaveStatus,
  type Status,
} from '../../common/message/admin.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import { LEADER_STOPS, orderErrorOf } from '../../common/message/order-errors.ts';
import { packageVersion } from '../../common/io/version.ts';
import type { View } from '../../common/view.ts';
import { NO_MAXMEMORY } from '../../common/maxmemory.ts';
import { moveChangeIn } from '../../common/move.ts';
import { diagnose, type Diagnosis } from '../../status/diagnosis/diagnosis.ts';
import { unpainted } from '../../status/text/paint.ts';
import { statusText } from '../../status/text/status-text.ts';
import { fault } from '../../common/fault.ts';
import { eventsSince } from '../reporting/event-log.ts';
import { orderOf } from '../membership/order-args.ts';
import type { AdminCommand } from '../membership/order.ts';
import { machinesOf, machineStatusOf, zonesAt } from '../reporting/machines.ts';
import { whyNotSafe, whyNotZoneSafe } from '../reporting/probes.ts';
import { type CoordinatorStatus, ringPictureOf, statusOf, waitingOf, whereOf } from '../reporting/status.ts';
import type { CoordinatorRunner } from './coordinator-runner.ts';
import { TRANSFER } from './forwarded-requests.ts';
import type { Leader } from './leader.ts';
import { PROBE, type Probe, Probes } from './probes.ts';
import { partsOf, ringText } from '../../common/text/phrase.ts';
import type { SlotRules } from '../../common/slot-rules.ts';
import { searchSections } from '../../redis/frontend/info/search-sections.ts';
import { roundFields } from './round-fields.ts';

export class Observer {
  readonly #runner: CoordinatorRunner;
  readonly #leader: Leader;
  readonly #probes: Probes;
  readonly #startedAt = performance.now();
  readonly #version = packageVersion();
  readonly #status: Memo<number, CoordinatorStatus>;
  readonly #keyRange = new Memo((view: View) => jsonOf(keyRangesOf(view, false)));
  readonly #keyRangeRead = new Memo((view: View) => jsonOf(keyRangesOf(view, true)));
  readonly #ring = new Memo((view: View) => jsonOf(ringPictureOf(view)));
  #isServing = false;

  constructor(runner: CoordinatorRunner, leader: Leader) {
    this.#runner = runner;
    this.#leader = leader;
    this.#probes = new Probes(runner, leader, () => this.status());
    this.#status = new Memo(() => statusOf(runner.state));
  }

  /** To be called when all ports are open. */
  begin(): void {
    this.#isServing = true;
  }

  status(): Status {
    const status = this.#status.at(this.#runner.version);
    const uptimeMs = Math.round(performance.now() - this.#startedAt);
    // Waiting times grow even if nothing changes.
    const waiting = waitingOf(this.#runner.state);
    const coordination = { pid: process.pid, uptimeMs, version: this.#version };
    const { deadGateways } = this.#leader.roster;
    return {
      ...status,
      ...(deadGateways.length > 0 && { deadGateways }),
      waiting,
      coordination,
      journal: this.#leader.quorumStatus,
      ...this.#machines(status),
    };
  }

  /**
   * The per-host part of the status. Unlike the health check `/safez`, this does not contact the other hosts, so a
   * silent host cannot delay the status.
   */
  #machines({ slaves }: CoordinatorStatus): Pick<Status, 'slaves' | 'machines' | 'safety' | 'zoneSafety'> {
    const { state } = this.#runner;
    const contacts = this.#leader.roster.contacts(state);
    const machines = machinesOf(state.view, contacts);
    const hasZones = machines.some((machine) => zonesAt(state.view, machine).length > 0);
    const safetyBy = (whyNot: typeof whyNotZoneSafe): Safety => {
      const why = this.#leader.isLeading ? whyNot(state, contacts) : 'no coordination server leads';
      return why === undefined
        ? { isSafe: true }
        : { isSafe: false, why: ringText(why), parts: partsOf(why) };
    };
    return {
      slaves: slaves.map((slave) => {
        const usage = slave.state === 'dead' ? undefined : contacts.slaves.get(slaveId(slave.id))?.usage;
        return usage === undefined ? slave : { ...slave, usage };
      }),
      machines: machines.map(machineStatusOf),
      safety: safetyBy(whyNotSafe),
      ...(hasZones && { zoneSafety: safetyBy(whyNotZoneSafe) }),
    };
  }

  /** Where the leader is, as far as this server knows. A leader without a quorum counts as `none`. */
  get leader(): 'here' | 'elsewhere' | 'none' {
    if (this.#leader.isHeard) return 'here';
    return this.#leader.heardLeader === undefined ? 'none' : 'elsewhere';
  }

  get quorumStatus(): QuorumStatus {
    return this.#leader.quorumStatus;
  }

  /** Diagnoses the cluster. The event log is used only if the user may see it (`hasEvents`). */
  diagnosis(status: Status, hasEvents: boolean): Diagnosis {
    const events = hasEvents ? eventsSince(this.#runner.state.chronicle, 0) : [];
    return diagnose({ status, events, now: Date.now(), timeOfDay: utcTimeOf });
  }

  page(status: Status, hasEvents: boolean): string {
    return statusText(status, this.diagnosis(status, hasEvents), unpainted);
  }

  /** Why the probe fails; undefined if it succeeds. */
  async whyNot(probe: Probe): Promise<string | undefined> {
    if (!this.#isServing) return 'starting: not all ports are open yet';
    return this.#probes.whyNot(probe);
  }

  /**
   * Answers `PIAZZA …`, and the requests that only servers send (`forwarded-requests.ts`). `args` include the command
   * name, and `by` names the sender.
   */
  admin(args: readonly Buffer[], by: string): Reply | Promise<Reply | undefined> | undefined {
    const first = textOf(args[0]);
    if (first === PROBE) return this.#probes.answer(args.slice(1).map((arg) => textOf(arg)));
    if (first === TRANSFER) return this.#order({ kind: 'transfer' }, by);
    const row = piazzaSubcommandOf(textOf(args[1]));
    return isHandledAt(row, 'leader') ? this.#piazza(row.name, args, by) : undefined;
  }

  #piazza(name: NameAt<'leader'>, args: readonly Buffer[], by: string): Reply | Promise<Reply> {
    const { view } = this.#runner.state;
    const texts = args.slice(2).map((arg) => textOf(arg));
    switch (name) {
      case 'status':
        return alone(args, () => jsonOf(this.status()));
      case 'where': {
        const [, , key, ...more] = args;
        return key === undefined || more.length > 0 ? wrongArity('piazza|where') : jsonOf(whereOf(view, key));
      }
      case 'keyrange':
        return alone(args, () => this.#keyRange.at(view));
      case 'keyrange_read':
        return alone(args, () => this.#keyRangeRead.at(view));
      case 'ring':
        return alone(args, () => this.#ring.at(view));
      case 'events':
        return this.#events(texts);
      case 'move':
        return texts.length === 0 ? this.#move : this.#changeMove(texts, by);
      case 'rescue':
        return this.#rescue(texts);
      default:
        return this.#order(orderOf(name, texts, view.settings.partitions), by);
    }
  }

  #events([since = '0', ...more]: readonly string[]): Reply {
    if (more.length > 0) return wrongArity('piazza|events');
    if (!/^\d{1,15}$/.test(since)) return new Failure('ERR invalid event number');
    return jsonOf(eventsSince(this.#runner.state.chronicle, Number(since)));
  }

  /** `[id, stage]` of the current or last move (a live migration from or to Redis). Empty if there never was a move. */
  get #move(): Reply {
    if (!this.#leader.isLeading) return fault('CLUSTERDOWN', 'no coordination server leads');
    const { move } = this.#runner.state.users.durable;
    return move === undefined ? [] : [Buffer.from(move.id), Buffer.from(move.stage)];
  }

  async #changeMove(args: readonly string[], by: string): Promise<Reply> {
    const change = moveChangeIn(args);
    if (change instanceof Failure) return change;
    const refusal =
      (await this.#runner.order({ kind: 'move', change }, by)) ?? (await this.#leader.usersUnheard('move'));
    if (refusal !== undefined) return orderErrorOf(refusal);
    // If this server has stopped leading, `#move` would answer CLUSTERDOWN, which wrongly says that nothing was done.
    return this.#leader.isLeading ? this.#move : orderErrorOf(LEADER_STOPS);
  }

  /** Forces a quorum. This bypasses the coordinator, which does not run without a quorum. */
  #rescue(args: readonly string[]): Reply {
    if (args.length !== 1 || args[0]?.toUpperCase() !== admin.yesGone)
      return new Failure(
        `ERR the missing voters of the metadata log must never come back: to confirm, add ${admin.yesGone} at the end`,
      );
    const refusal = this.#leader.rescue();
    return refusal === undefined ? OK : new Failure(`ERR ${refusal}`);
  }

  #order(order: AdminCommand | Failure, by: string): Reply | Promise<Reply> {
    if (order instanceof Failure) return order;
    return this.#runner
      .order(order, by)
      .then((refusal) => (refusal === undefined ? OK : orderErrorOf(refusal)));
  }

  info(): readonly InfoSection[] {
    const { elsewhere } = this.#leader;
    if (elsewhere?.info !== undefined) return elsewhere.info;
    const { epoch, state, slaves, healing, waiting, lost, together } = this.#status.at(this.#runner.version);
    const { maxmemory = NO_MAXMEMORY } = this.#runner.state.users.durable;
    const contacts = this.#leader.roster.contacts(this.#runner.state).slaves;
    const alive = slaves.filter((slave) => slave.state !== 'dead');
    const sumOf = (figure: 'usedBytes' | KeyCount | 'appliedRecords' | 'leftoverRecords'): number =>
      alive.reduce((sum, { id }) => sum + (contacts.get(slaveId(id))?.usage?.[figure] ?? 0), 0);
    return [
      [
        'Piazza',
        [
          ['piazza_state', state],
          ['piazza_epoch', epoch],
          ['piazza_slaves', slaves.length],
          ['piazza_slaves_alive', slaves.filter((slave) => slave.state === 'alive').length],
          ['piazza_partitions_healing', healing.partitions],
          ['piazza_partitions_waiting', waiting.partitions],
          ['piazza_partitions_lost', lost?.length ?? 0],
          ['piazza_records_applied', sumOf('appliedRecords')],
          ...roundFields(alive.map(({ id }) => contacts.get(slaveId(id))?.usage)),
          ...slotRulesFields(together),
        ],
      ],
      // INFO's key counts are summed from the slaves' last reports, so they may lag. DBSIZE gives the exact count.
      keyspaceSection(
        withExpiring(
          keyspaceOf(slaves),
          alive.flatMap(({ id }) => contacts.get(slaveId(id))?.usage?.expiring ?? []),
        ),
      ),
      ...evictionSections(maxmemory, maxmemory.bytes > 0 ? sumOf('usedBytes') : undefined, sumOf),
      ...searchSections(alive.flatMap(({ indexes }) => indexes ?? [])),
    ];
  }
}

function keyspaceOf(slaves: readonly SlaveStatus[]): Keyspace {
  const elsewhere = new DatabaseCounts();
  for (const { ownElsewhere = [] } of slaves)
    for (const { database, keys } of ownElsewhere) elsewhere.note(database, keys, 0);
  return elsewhere.in({ keys: slaves.reduce((sum, { own }) => sum + own.keys, 0), expiring: 0 });
}

/** Answers a subcommand that takes no arguments, or returns an arity error. */
const alone = (args: readonly Buffer[], answer: () => Buffer): Reply =>
  args.length === 2 ? answer() : wrongArity(`piazza|${textOf(args[1]).toLowerCase()}`);

const utcTimeOf = (at: number): string => new Date(at).toISOString().replace(/.*T(\d+:\d+).*/, '$1 UTC');

const jsonOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));

/** Blanks separate the rules, since clients split the values of INFO at commas. */
const slotRulesFields = (rules: SlotRules | undefined): InfoSection[1] =>
  rules === undefined
    ? []
    : [
        ['piazza_together', rules.patterns.join(' ')],
        ['piazza_together_databases', rules.databases.join(' ')],
      ];
