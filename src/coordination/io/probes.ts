/**
 * Answers the HTTP probes `/readyz` and `/safez` (could the cluster lose a machine now?), at the leading coordination
 * server and at a standby.
 *
 *     probe ─► standby ── PROBE ──► leader ── `sure` ──► every slave and server ── `is-sure` ──► decision
 *
 * Invariant: a probe counts only the processes that answer a leadership check (`sure`) sent after the probe arrived. A
 * dead process does not answer. A stopping process has reported its shutdown before it answers, since links keep order.
 */
import { setTimeout as pause } from 'node:timers/promises';

import type { StoreId } from '../../common/ids.ts';
import { now } from '../../common/io/clock.ts';
import { Failure, OK, type Reply } from '../../common/reply.ts';
import { after } from '../../common/time.ts';
import { downText, whyNotReady, whyNotSafe, whyOverdue } from '../reporting/probes.ts';
import type { CoordinatorRunner } from './coordinator-runner.ts';
import { inTime } from './timeout.ts';
import type { Leader } from './leader.ts';
import type { Asked } from './roster.ts';
import type { KnownLeader } from './standby.ts';
import type { Status } from '../../common/message/admin.ts';
import { wordingOf } from '../../status/text/wording.ts';
import { isOneRedis } from '../../status/diagnosis/machines.ts';
import type { Phrase } from '../../common/text/phrase.ts';

/** A process that has not answered within this time counts as absent. Health checks often give up after a second. */
const REPLIES_MS_MAX = 800;
const LOOK_MS = 5;

/** How long a standby waits for the leader: the leader's own wait, plus the round trip. */
const LEADER_MS_MAX = 2 * REPLIES_MS_MAX;

const DECISIONS = { ready: whyNotReady, safe: whyNotSafe } as const;

export type Probe = keyof typeof DECISIONS;

/** Why the probe fails; undefined if it succeeds. */
type Verdict = string | undefined;

export const PROBE = 'PROBE';

export class Probes {
  readonly #runner: CoordinatorRunner;
  readonly #leader: Leader;
  readonly #status: () => Status;
  readonly #last = new Map<Probe, Promise<Verdict>>();
  /** The kinds of probe whose entry in `#last` has not begun yet. */
  readonly #waiting = new Set<Probe>();

  constructor(runner: CoordinatorRunner, leader: Leader, status: () => Status) {
    this.#status = status;
    this.#runner = runner;
    this.#leader = leader;
  }

  /**
   * Why the probe fails, or undefined on success. Probes are unauthenticated, so their cost is limited: only one probe
   * of each kind runs at a time, and requests that arrive meanwhile share the next run.
   */
  whyNot(probe: Probe): Promise<Verdict> {
    const last = this.#last.get(probe) ?? Promise.resolve(undefined);
    if (this.#waiting.has(probe)) return last;
    this.#waiting.add(probe);
    const next = last.then(() => {
      this.#waiting.delete(probe);
      const { elsewhere, roster } = this.#leader;
      return elsewhere === undefined ? this.#decide(probe, roster.own) : this.#askLeader(probe, elsewhere);
    });
    this.#last.set(probe, next);
    return next;
  }

  /** Answers a probe that a standby has forwarded, given the arguments after `PROBE`. */
  async answer([probe, asker = '']: readonly string[]): Promise<Reply | undefined> {
    if (probe !== 'ready' && probe !== 'safe') return undefined;
    const why = await this.#decide(probe, asker as StoreId); // The id is only compared.
    return why === undefined ? OK : new Failure(`ERR ${why}`);
  }

  /** Why this server cannot decide a probe; undefined while it leads. */
  get #whyNoLeader(): Verdict {
    const { isLeading, trouble } = this.#leader;
    if (isLeading) return undefined;
    const hasSlaves = this.#runner.state.view.slaves.size > 0;
    return `unavailable: ${trouble ?? (hasSlaves ? 'no coordination server leads' : 'no slave has joined yet')}`;
  }

  async #decide(probe: Probe, asker: StoreId): Promise<Verdict> {
    const why = await this.#reasonAgainst(probe, asker);
    if (why === undefined) return undefined;
    const status = this.#status();
    const worded = wordingOf(status);
    if (probe !== 'safe' || !this.#leader.isLeading || !isOneRedis(status)) return worded(why);
    // Append which servers are down. The status lists them separately, but a probe's reply is just this one line.
    const { state } = this.#runner;
    return worded(why) + downText(state, this.#leader.roster.contacts(state), worded);
  }

  async #reasonAgainst(probe: Probe, asker: StoreId): Promise<Phrase | undefined> {
    const { roster } = this.#leader;
    const decide = (question?: Asked): Phrase | undefined =>
      this.#whyNoLeader ??
      DECISIONS[probe](this.#runner.state, roster.contacts(this.#runner.state, question), asker);
    // If the probe would fail even if everybody answered, there is nothing to wait for.
    const known = decide();
    if (known !== undefined) return known;
    const question = roster.askAll();
    const end = after(now(), REPLIES_MS_MAX);
    for (;;) {
      await pause(LOOK_MS);
      const why = decide(question) ?? (probe === 'safe' ? whyOverdue(this.#runner.state, now()) : undefined);
      if (why === undefined || now() >= end || decide() !== undefined) return why;
    }
  }

  async #askLeader(probe: Probe, leader: KnownLeader): Promise<Verdict> {
    const args = [PROBE, probe, this.#leader.roster.own].map((arg) => Buffer.from(arg));
    const asked = this.#leader.ask(leader, args, 'a probe');
    const reply = await inTime(asked, LEADER_MS_MAX);
    if (reply === undefined) return 'unavailable: the leading coordination server does not answer';
    return reply instanceof Failure ? reply.text.replace(/^ERR /, '') : undefined;
  }
}
