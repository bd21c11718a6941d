/** A coordination server on its bench, whose slaves report their health with each heartbeat. */
import { slaveId } from '../../../src/common/ids.ts';
import type { HealthReport } from '../../../src/common/message/control.ts';
import type { ClusterSettings } from '../../../src/common/view.ts';
import type { Heartbeat } from '../../../src/common/wire/datagram.ts';
import type { Policy } from '../../../src/coordination/membership/grace.ts';
import { type CoordinatorBench, obey, running, WALL_AT_ZERO } from './coordinator-bench.ts';
import { SETTINGS } from './slave-bench.ts';

/** As `piazza-server` on three machines. */
export const THREE: ClusterSettings = { ...SETTINGS, partitions: 1, replicas: 3, membersMin: 2 };

const POLICY: Policy = { rejoinGraceMs: 60_000, handBackGraceMs: 0 };

/** What is wrong with a machine. */
export interface Fault {
  readonly diskMs?: number;
  /** On all its links. */
  readonly delayMs?: number;
  readonly aheadMs?: number;
  readonly isUnanswered?: boolean;
  /** It hears nothing from the machine of this slave, which leads. So its reports do not come. */
  readonly cutFrom?: string;
  /** Only its link to this slave stands still. */
  readonly silentTo?: string;
  /** Only its link to this slave loses packets. */
  readonly lossyTo?: string;
  /** Its heartbeats say this, or are lost. */
  readonly beat?: Partial<Heartbeat> | 'lost';
}

export class SickScene {
  readonly bench: CoordinatorBench;
  readonly faults = new Map<string, Fault>();
  /** Those that do not do what they are told. */
  readonly deaf = new Set<string>();
  /** The slaves that run. */
  readonly names: Set<string>;
  /** As they were at first: the owner, the followers, and the others. */
  readonly roles: readonly [string, string, string, string, string];
  #heard = 0;

  constructor(names = 'abc', settings = THREE) {
    this.bench = running(names, { settings, policy: POLICY });
    this.bench.beating.clear();
    this.names = new Set(names);
    const [a = '', b = '', c = '', d = '', e = ''] = new Set(this.bench.members + names);
    this.roles = [a, b, c, d, e];
    this.pass(1_000);
  }

  /** Time passes, and the slaves do what they are told. */
  pass(ms: number): void {
    const { bench } = this;
    for (const end = bench.now + ms; bench.now < end;) {
      for (const name of this.names) this.#speak(name);
      this.#heard = obey(bench, 200, { from: this.#heard, deaf: this.deaf });
    }
  }

  kill(name: string): void {
    this.names.delete(name);
    this.bench.kill(name);
  }

  /** Such as `b:clock`, for each slave that is sick. */
  get sick(): string {
    const records = [...this.bench.state.view.slaves.values()];
    return records.flatMap(({ id, sick }) => (sick === undefined ? [] : `${id}:${sick}`)).join(' ');
  }

  #speak(name: string): void {
    const { beat = {}, cutFrom } = this.faults.get(name) ?? {};
    if (beat !== 'lost') this.bench.beat(name, [], beat);
    if (cutFrom === undefined) this.bench.says(name, this.reportOf(name));
  }

  reportOf(name: string): HealthReport {
    const { diskMs = 2, aheadMs = 0, isUnanswered } = this.faults.get(name) ?? {};
    const delayOf = (one: string): number => this.faults.get(one)?.delayMs ?? 0;
    const cutOf = (other: string): number => {
      const { cutFrom, silentTo, lossyTo } = this.faults.get(other) ?? {};
      if (silentTo === name) return 2_000;
      if (lossyTo === name) return 150;
      return cutFrom === name ? 1_000 : 0;
    };
    const links = [...this.names]
      .filter((other) => other !== name)
      .map((other) => ({
        slave: slaveId(other),
        delayMs: Math.max(delayOf(name), delayOf(other), cutOf(other)),
      }));
    const { now } = this.bench;
    const wallMs = WALL_AT_ZERO + now + aheadMs;
    return {
      kind: 'health',
      atMs: now,
      wallMs,
      systemWallMs: wallMs,
      diskMs,
      links,
      isUnanswered,
      nextMs: 200,
    };
  }
}
