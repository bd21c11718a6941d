/** Follows one command through a cluster: every message about its partition, and every disk that has it. */
import { key, type SlaveId } from '../../../src/common/ids.ts';
import { Failure, type Reply } from '../../../src/common/reply.ts';
import { partitionOf, slotOf } from '../../../src/common/slot.ts';
import { CLIENT, type Step, type Trail } from '../../../src/dashboard/lab/messages.ts';
import type { Cluster } from '../cluster.ts';
import { isDull, type Message, type Onlooker, partitionsOf } from '../onlooker.ts';
import type { SlaveProcess } from '../slave.ts';

type Open<Value> = { -readonly [Name in keyof Value]: Value[Name] };

export class Follower implements Onlooker {
  #trail: (Omit<Open<Trail>, 'steps' | 'disks'> & Pick<Trail, 'lanes'>) | undefined;
  #steps: Open<Step>[] = [];
  #disks: Trail['disks'][number][] = [];
  #now: () => number = () => 0;
  /** How much of the partition's log each slave had on its disk. */
  #durable: (slave: string) => number = () => 0;
  readonly #durableBefore = new Map<string, number>();

  /** Undefined until a command is followed. */
  get trail(): Trail | undefined {
    return (
      this.#trail && {
        ...this.#trail,
        steps: this.#steps.map((step) => ({ ...step })),
        disks: [...this.#disks],
      }
    );
  }

  /** Sends a command to a slave, or to the owner of its key. If the owner is down, any other slave is asked. */
  follow(cluster: Cluster, words: readonly string[], slave: SlaveProcess | undefined): void {
    const { world, settings, slaves, coordination } = cluster;
    const partition = partitionOf(slotOf(key(Buffer.from(words[1] ?? ''))), settings.partitions);
    const members =
      coordination.state.view.configurations[partition]?.members.map((member) => member.slave) ?? [];
    const owner = members[0] === undefined ? undefined : slaves.get(members[0]);
    const asked = [slave, owner, ...slaves.values()].find((one) => one?.isUp === true);
    if (asked === undefined) return;
    this.#now = () => world.now;
    this.#disks = [];
    this.#trail = {
      command: words.join(' '),
      replication: settings.replication,
      partition,
      began: world.now,
      lanes: [CLIENT, asked.id, ...members.filter((id) => id !== asked.id)],
      answer: undefined,
    };
    this.#steps = [];
    this.#durable = (id) => slaves.get(id as SlaveId)?.state.replicas[partition]?.durable ?? 0;
    this.#durableBefore.clear();
    for (const id of members) this.#durableBefore.set(id, this.#durable(id));
    const arrives = this.#step(CLIENT, asked.id, words[0] ?? '');
    const connection = asked.accept((reply) => {
      answered?.();
      if (this.#trail !== undefined) this.#trail.answer = { at: world.now, text: textOf(reply) };
    });
    let answered: (() => void) | undefined;
    const { answered: judged } = connection;
    connection.answered = (args, reply, ...more) => {
      answered = this.#step(asked.id, CLIENT, textOf(reply));
      judged(args, reply, ...more);
    };
    connection.carry(() =>
      asked.process.to(() => {
        arrives();
        asked.take(
          connection,
          words.map((word) => Buffer.from(word)),
        );
      }),
    );
  }

  note(): void {
    // Only messages and disks are followed.
  }

  sent(from: string, to: string, message: Message): (() => void) | undefined {
    const { lanes = [], partition = -1, answer } = this.#trail ?? {};
    const isOnTheWay = answer === undefined && lanes.includes(from) && lanes.includes(to);
    if (!isOnTheWay || isDull(message) || !partitionsOf(message).includes(partition)) return undefined;
    return this.#step(from, to, message.kind);
  }

  /** The first thing that is new on a disk is the write. */
  stored(slave: string, now: number): void {
    if (this.#durable(slave) <= (this.#durableBefore.get(slave) ?? Infinity)) return;
    this.#durableBefore.delete(slave);
    this.#disks.push({ at: now, slave });
  }

  /** Returns what must be called when it arrives. */
  #step(from: string, to: string, kind: string): () => void {
    const step: Open<Step> = { at: this.#now(), from, to, kind, arrived: undefined };
    this.#steps.push(step);
    return () => {
      step.arrived ??= this.#now();
    };
  }
}

const ERROR_WORDS = 1;

/** `OK`, a value in quotes, or the code of an error. */
function textOf(reply: Reply): string {
  if (reply instanceof Failure) return reply.text.split(' ', ERROR_WORDS).join(' ');
  if (reply instanceof Buffer) return `"${reply.toString()}"`;
  if (typeof reply === 'object' && 'text' in reply) return reply.text;
  return reply === undefined ? 'nil' : typeof reply === 'number' ? String(reply) : '…';
}
