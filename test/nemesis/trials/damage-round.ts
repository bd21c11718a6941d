/**
 * One random damage, from a cluster that is safe to one that is safe again.
 *
 *     writes ─► [stop or kill] ─► damage ─► [reads, backup] ─► [kill all] ─► start ─► safe ─► scrubbed ─► audit ─► [failover, audit]
 *
 * Damage that a running server has not noticed by then is shown to its start, too. So no round inherits damage from the one before.
 */
import { below, prng, type Prng } from '../../../src/common/util/prng.ts';
import { pause } from '../../support/processes/program.ts';
import { type Damage, damageIn, damageText, inflict, oneOf, setAsideIn } from '../damage.ts';
import { delayFlushes } from '../flushes.ts';
import type { Server } from '../server.ts';
import { auditBackup, auditReplica, auditThrough, backupThrough, glance } from './audit.ts';
import { withMaster } from './failovers.ts';
import type { Ledger } from './ledger.ts';
import type { Machines } from './machines.ts';

export interface Stage {
  readonly machines: Machines;
  readonly ledger: Ledger;
  readonly hasScrub: boolean;
}

/** `unnoticed`: nothing was set aside, and nothing was wrong. The bytes were not in use, or were repaired in place. */
export type Healing = 'healed running' | 'healed at start' | 'unnoticed';

interface Plan {
  readonly victim: Server;
  readonly state: 'running' | 'killed' | 'stopped';
  /** `slowly`: the sound machines have slow disks while they start, so the damaged one is ready first. */
  readonly restartOfAll: 'no' | 'together' | 'slowly';
  /** What comes right after the damage, before the scrub can. */
  readonly first: 'nothing' | 'reads' | 'backup';
  readonly failsOver: boolean;
}

const WRITE_GAP_MS = 40;

/** So many writes are acknowledged before each damage, so that the WAL has entries that no checkpoint has. */
const WRITES_BEFORE = 12;

/** The first pass of the scrub to end may have begun before the damage. */
const PASSES = 2;

const SLOW_START_FLUSH_MS = 300;
const READY_MS = 20_000;

export class DamageRound {
  damage: Damage | undefined;
  backup: 'complete' | 'failed' | undefined;
  readonly #stage: Stage;
  readonly #plan: Plan;
  readonly #random: Prng;
  #asideBefore = '';
  /** When the victim was damaged, in milliseconds since 1970. */
  #damagedAt = 0;

  constructor(stage: Stage, seed: number) {
    const random = prng(seed);
    this.#stage = stage;
    this.#random = random;
    this.#plan = {
      victim: oneOf(stage.machines.servers, random),
      state: oneOf(['running', 'running', 'killed', 'stopped'], random),
      restartOfAll: below(random, 5) === 0 ? oneOf(['together', 'slowly'], random) : 'no',
      first: oneOf(['nothing', 'nothing', 'reads', 'reads', 'backup'], random),
      failsOver: below(random, 8) === 0,
    };
  }

  get text(): string {
    const { victim, state, restartOfAll, first, failsOver } = this.#plan;
    return [
      `${victim.id} ${state}: ${this.damage === undefined ? 'no damage yet' : damageText(this.damage)}`,
      ...(first === 'nothing' ? [] : [first]),
      ...(restartOfAll === 'no' ? [] : [`all restart ${restartOfAll}`]),
      ...(failsOver ? ['failover'] : []),
    ].join('; ');
  }

  /** Throws what went wrong. */
  async run(): Promise<Healing> {
    const { machines, ledger } = this.#stage;
    const { victim, state, restartOfAll, failsOver } = this.#plan;
    await this.#strike();
    const isStarted = state !== 'running' || restartOfAll !== 'no';
    await this.#settle(!isStarted);
    await this.#audit();
    const isHealedRunning = !isStarted && this.#isSetAside;
    if (failsOver) await withMaster(machines, victim, () => auditThrough(ledger, victim));
    if (!isStarted && !isHealedRunning) {
      await machines.kill([victim]);
      machines.start();
      await this.#settle(false);
      await this.#audit();
    }
    await machines.untilSafe();
    if (isHealedRunning) return 'healed running';
    return this.#isSetAside ? 'healed at start' : 'unnoticed';
  }

  get #isSetAside(): boolean {
    return setAsideIn(this.#plan.victim.spec.dir) !== this.#asideBefore;
  }

  async #strike(): Promise<void> {
    const { machines, ledger } = this.#stage;
    const { victim, state, restartOfAll } = this.#plan;
    const isAllAtOnce = state === 'killed' && restartOfAll !== 'no';
    const due = ledger.acknowledged + WRITES_BEFORE;
    await this.#underWrites(async () => {
      await machines.until('written to', async () => (ledger.acknowledged < due ? 'writes fail' : undefined));
      if (state === 'stopped') await machines.stop(victim);
      if (state === 'killed') await machines.kill(isAllAtOnce ? machines.servers : [victim]);
    });
    this.#asideBefore = setAsideIn(victim.spec.dir);
    this.damage = damageIn(victim.spec.dir, this.#random);
    inflict(victim.spec.dir, this.damage);
    this.#damagedAt = Date.now();
    machines.tell(this.text);
    if (state === 'running') await this.#lookFirst();
    if (restartOfAll !== 'no') await this.#underWrites(() => this.#restartAll());
    machines.start();
    if (state === 'running') return;
    await victim.served(READY_MS);
    await this.#lookFirst();
  }

  async #lookFirst(): Promise<void> {
    const { machines, ledger } = this.#stage;
    const through = oneOf(machines.servers, this.#random);
    if (this.#plan.first === 'reads') await glance(ledger, through);
    if (this.#plan.first !== 'backup') return;
    const dumped = await backupThrough(machines, through);
    this.backup = dumped === undefined ? 'failed' : 'complete';
    if (dumped !== undefined) auditBackup(ledger, dumped);
  }

  async #restartAll(): Promise<void> {
    const { machines } = this.#stage;
    const slow = this.#plan.restartOfAll === 'slowly' ? machines.othersThan(this.#plan.victim) : [];
    await machines.kill();
    const undos = slow.map(({ id }) => delayFlushes(machines.dir, id, SLOW_START_FLUSH_MS));
    machines.start();
    await Promise.all(slow.map((server) => server.served(READY_MS)));
    for (const undo of undos) undo();
  }

  /** After a start, the audit of each replica reads what the scrub would. */
  #settle(awaitsScrub: boolean): Promise<void> {
    const { machines, hasScrub } = this.#stage;
    return this.#underWrites(async () => {
      await machines.untilSafe();
      if (hasScrub && awaitsScrub) await this.#untilScrubbed().then(() => machines.untilSafe());
    });
  }

  #untilScrubbed(): Promise<void> {
    const { machines } = this.#stage;
    const { victim } = this.#plan;
    const ends = new Set<number>();
    return machines.until('healed or scrubbed', async () => {
      if (this.#isSetAside) return undefined;
      const { slaves = [] } = (await machines.statusAt(victim)) ?? {};
      const { scrubbedAt = 0, damage } =
        slaves.find(({ address }) => address.includes(victim.spec.host)) ?? {};
      if (scrubbedAt > this.#damagedAt) ends.add(scrubbedAt);
      return damage?.why ?? (ends.size < PASSES ? `${ends.size} passes have ended` : undefined);
    });
  }

  async #audit(): Promise<void> {
    const { machines, ledger } = this.#stage;
    await auditThrough(ledger, this.#plan.victim);
    await Promise.all(machines.servers.map((server) => auditReplica(ledger, server)));
    machines.tell('audited');
  }

  async #underWrites(work: () => Promise<void>): Promise<void> {
    const { machines, ledger } = this.#stage;
    let isOver = false;
    const write = async (): Promise<void> => {
      for (let turn = 0; !isOver; turn += 1) {
        const server = machines.servers[turn % machines.servers.length];
        if (server?.isUp === true) await ledger.write(server.spec);
        await pause(WRITE_GAP_MS);
      }
    };
    await Promise.all([write(), work().finally(() => (isOver = true))]);
  }
}
