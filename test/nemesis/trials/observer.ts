/** What a sound machine says of the cluster while another is sick: whom it blames, and how often the members change. */
import type { Finding } from '../../../src/status/diagnosis/finding.ts';
import { decodeEvents, decodeKeyRanges } from '../../../src/common/message/admin.ts';
import { pause } from '../../support/processes/program.ts';
import type { Server } from '../server.ts';
import type { Machines } from './machines.ts';
import { ask, insist } from './pipeline.ts';

const LOOK_MS = 250;

export class Observer {
  /** Such as `m2 disk-slow`: all that the status has called sick at some time. */
  readonly blamed = new Set<string>();
  /** As last seen. */
  masters: readonly Server[] = [];
  leader: Server | undefined;
  /** Those that have been without any partition at some time. */
  readonly removed = new Set<Server>();
  /** How often masters or members were others than at the look before. */
  changes = 0;
  readonly #machines: Machines;
  readonly #at: Server;
  readonly #since = Date.now();
  readonly #done: Promise<void>;
  #members: string | undefined;
  #isOver = false;

  constructor(machines: Machines, at: Server) {
    this.#machines = machines;
    this.#at = at;
    this.#done = this.#watch();
  }

  async #watch(): Promise<void> {
    for (; !this.#isOver; await pause(LOOK_MS))
      await Promise.all([this.#lookAtStatus(), this.#lookAtMembers()]);
  }

  async #lookAtStatus(): Promise<void> {
    const status = await this.#machines.statusAt(this.#at);
    if (status === undefined) return;
    this.leader = this.#machines.leaderIn(status);
    for (const slave of status.slaves) {
      const [server] = this.#machines.namedIn(slave.address);
      if (slave.sick !== undefined) this.blamed.add(`${server?.id} ${slave.sick}`);
      // Where no packet gets through in one direction, nothing tells it from a dead machine.
      else if (slave.state === 'dead') this.blamed.add(`${server?.id} dead`);
    }
  }

  async #lookAtMembers(): Promise<void> {
    const heard = await ask(this.#at.spec, 'PIAZZA', 'KEYRANGE_READ');
    const ranges = heard.kind === 'answer' ? decodeKeyRanges(String(heard.answer)) : undefined;
    if (ranges === undefined || ranges.some(({ owner }) => owner === undefined)) return;
    const members = ranges
      .map(({ owner, copies }) => [owner, ...copies.map(({ id }) => id).sort()].join())
      .join(' ');
    this.changes += Number(this.#members !== undefined && members !== this.#members);
    this.#members = members;
    this.masters = this.#machines.namedIn(ranges.map(({ owner }) => owner).join());
    const present = this.#machines.namedIn(members);
    for (const server of this.#machines.servers) if (!present.includes(server)) this.removed.add(server);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await this.#done;
  }

  /** One entry for each time that a slave was declared dead since this began. */
  async deaths(): Promise<readonly Server[]> {
    const [reply] = await insist(this.#at.spec, [['PIAZZA', 'EVENTS']]);
    return (decodeEvents(String(reply)) ?? [])
      .filter(({ kind, at }) => kind === 'declared-dead' && at >= this.#since)
      .flatMap(({ slave = '' }) => this.#machines.namedIn(slave));
  }

  /** Such as `m2 fsync`: the first machine that each error or warning names, and its check. */
  async doctor(): Promise<readonly string[]> {
    const { out, err } = await this.#machines.client(this.#at, 'doctor', '--json');
    this.#machines.tell(`doctor: ${out}${err}`);
    if (!out.includes('"findings"')) return ['no answer'];
    const { findings } = JSON.parse(out) as { findings: readonly Finding[] }; // As its manual says.
    const blames = findings
      .filter(({ level }) => level !== 'note')
      .flatMap(({ text, check }) => {
        const [first] = this.#machines.namedIn(/\d+(\.\d+){3}/.exec(text)?.[0] ?? '');
        return first === undefined ? [] : [`${first.id} ${check}`];
      });
    return [...new Set(blames)];
  }
}
