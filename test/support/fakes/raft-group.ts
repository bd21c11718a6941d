/**
 * Slaves on benches that govern a partition themselves. Time passes for all of them alike, and any of them can be cut
 * off from the others.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { isAuthority } from '../../../src/slave/replication/replica.ts';
import { cluster, configuration, exchange, P, SETTINGS, type SlaveBench, storeOf } from './slave-bench.ts';
import type { MembersRequest } from '../../../src/common/message/control.ts';
import { epoch, slaveId } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';

/** How long a lease lasts. */
export const LEASE_MS = SETTINGS.leaseMs;

const STEP_MS = 20;

export class RaftGroup {
  benches: readonly SlaveBench[];
  readonly #away = new Set<string>();

  /** The first of them is the owner, as chosen when the partition was founded. All are there, whoever is a member. */
  constructor(members = 'abc', all = members) {
    const settings = { ...SETTINGS, replication: 'raft', replicas: 3 } as const;
    this.benches = cluster(configuration(3, members), { settings }, all);
    // Nobody has just started: that would count as a lease to everybody (R3).
    this.pass(2 * LEASE_MS);
  }

  at(name: string): SlaveBench {
    const bench = this.benches.find((one) => one.name === name);
    invariant(bench, `${name} is one of them`);
    return bench;
  }

  cutOff(...names: readonly string[]): void {
    for (const name of names) this.#away.add(name);
  }

  /** Nobody is cut off any more. Their links are new. */
  heal(): void {
    const away = [...this.#away];
    this.#away.clear();
    for (const one of this.benches)
      for (const other of this.benches) {
        const isNew = away.includes(one.name) || away.includes(other.name);
        if (one !== other && isNew) {
          one.feed({ kind: 'peer-closed', slave: slaveId(other.name) });
          one.feed({ kind: 'peer-opened', slave: slaveId(other.name), store: storeOf(other.name) });
        }
      }
    this.talk();
  }

  /** Delivers everything that they have said. */
  talk(): void {
    exchange(this.benches, (from, { to }) => this.#away.has(from) || this.#away.has(to));
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= STEP_MS) {
      for (const bench of this.benches) {
        bench.wait(STEP_MS);
        bench.tick();
      }
      this.talk();
    }
  }

  /** Those that may answer for the partition now. */
  get owners(): string {
    return this.benches
      .filter(({ replica, now }) => isAuthority(replica, instant(now)))
      .map(({ name }) => name)
      .join('');
  }

  /** The one owner. */
  get owner(): SlaveBench {
    return this.at(this.owners);
  }

  /** The members as the owner knows them, itself first. */
  get members(): string {
    return this.owner.replica.configuration.members.map(({ slave }) => slave).join('');
  }

  /** The reply to a command at this slave, once all have talked; undefined: there is none. */
  run(name: string, text: string): string | undefined {
    const bench = this.at(name);
    const [ticket = 0] = bench.ask(text);
    this.talk();
    return bench.replies.get(ticket);
  }

  submit(
    request: Omit<MembersRequest, 'partition' | 'epoch'>,
    number: number = this.owner.replica.configuration.epoch,
  ): void {
    const partitions = [{ partition: P, epoch: epoch(number), ...request }];
    this.owner.control({ kind: 'wish', partitions });
    this.talk();
  }
}
