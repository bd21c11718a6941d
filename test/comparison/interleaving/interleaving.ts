/**
 * Several clients take turns, in the same seeded order at a Valkey and at the ports of three `piazza-server`s. They watch,
 * block, track, subscribe, run scripts and scan. After each turn, every client must have heard the same replies and pushes.
 */
import { type PiazzaServer, removeAll, startPiazzaServers } from '../../support/processes/piazza-servers.ts';
import { type RealRedis, startValkey } from '../../support/processes/real-redis.ts';
import { Dice } from '../dice.ts';
import { Moves } from './moves.ts';
import { CLIENTS, type Heard, Side } from './side.ts';

const TURNS = 150;
const TURNS_SHOWN = 25;

const EVENTS = ['KA', 'KAn', 'KAnm'];

export interface Outcome {
  /** How many replies and pushes. */
  readonly compared: number;
  /** An account of the first. */
  readonly difference?: string;
}

export class Interleaving {
  readonly #machines: readonly PiazzaServer[];
  readonly #valkey: RealRedis;

  private constructor(machines: readonly PiazzaServer[], valkey: RealRedis) {
    this.#machines = machines;
    this.#valkey = valkey;
  }

  static async start(options: readonly string[] = []): Promise<Interleaving> {
    const valkey = await startValkey();
    try {
      const asValkey = ['--allow-flush', 'yes'];
      return new Interleaving(await startPiazzaServers(3, [...asValkey, ...options]), valkey);
    } catch (error) {
      valkey.stop();
      throw error;
    }
  }

  async compare(seed: number): Promise<Outcome> {
    const dice = new Dice(seed);
    const events = dice.pick(EVENTS);
    const theirs = await Side.at([{ host: '127.0.0.1', port: this.#valkey.port }], events);
    const ours = await Side.at(this.#machines, events);
    try {
      return await play(dice, theirs, ours);
    } finally {
      theirs.close();
      ours.close();
    }
  }

  async end(): Promise<void> {
    this.#valkey.stop();
    await removeAll(this.#machines);
  }
}

async function play(dice: Dice, theirs: Side, ours: Side): Promise<Outcome> {
  const moves = new Moves(dice);
  const story: string[] = [];
  let compared = 0;
  for (let turn = 0; turn < TURNS; turn += 1) {
    const index = dice.below(CLIENTS);
    const isBlocked = !theirs.clients[index].isAnswered;
    if (isBlocked && !dice.oneIn(4)) continue;
    const [lines, machine] = [isBlocked ? dice.maybe('ERROR') : moves.next(), dice.below(3)];
    story.push(`  ${index}: ${isBlocked ? 'is unblocked ' : ''}${lines.join(' | ')}`);
    for (const side of [theirs, ours])
      await (isBlocked ? side.unblock(index, machine, ...lines) : side.send(index, lines));
    const expected = await theirs.take();
    const difference = differenceOf(expected, await ours.take(expected));
    if (difference !== undefined)
      return { compared, difference: [...story.slice(-TURNS_SHOWN), difference].join('\n') };
    compared += expected.reduce((sum, { replies, pushes }) => sum + replies.length + pushes.length, 0);
  }
  return { compared };
}

function differenceOf(theirs: readonly Heard[], ours: readonly Heard[]): string | undefined {
  const [expected, found] = [theirs, ours].map((all) => all.map((heard) => JSON.stringify(heard)));
  const index = expected.findIndex((text, at) => text !== found[at]);
  return index === -1
    ? undefined
    : `client ${index} hears\n  Valkey: ${expected[index]}\n  Piazza: ${found[index]}`;
}
