/**
 * Traps: a machine that loses its power just behind a message that it said.
 *
 *     armed ──► the message is said ──► from now on its disk completes nothing ──► the power goes ──► back soon
 *
 * What a message stands on must be durable before it is said. Whoever says it too early is found out by such a
 * moment and by hardly any other: what was on its way to the disk is gone, and the message has arrived. A trap
 * knows the names of messages, not what they mean.
 */
import { invariant } from '../../src/common/invariant.ts';
import type { VoterReply } from '../../src/common/metadata-log/voter.ts';
import type { FromSlave, ToSlave } from '../../src/common/message/control.ts';
import type { PeerMessage } from '../../src/slave/peers/messages.ts';
import type { Effect } from '../../src/slave/state.ts';
import type { Place } from './weather.ts';

export type Word = FromSlave['kind'] | PeerMessage['kind'] | ToSlave['kind'] | VoterReply['kind'] | 'answer';

export const SLAVE_WORDS = [
  // What is persisted comes more often than what is said all day.
  'fenced',
  'fenced',
  'fenced',
  'fenced',
  'grown',
  'grown',
  'copy-state',
  'copy-state',
  'ack',
  'ack',
  'answer',
  'answer',
  'position',
  'pong',
  'serving',
  'copy-begin',
  'probe',
  'catch-up',
  'append',
  'commit',
] satisfies readonly Word[];

export const COORDINATION_WORDS = [
  'fence',
  'fence',
  'grow',
  'view',
  'view',
  'registered',
  'drop-grow',
] satisfies readonly Word[];

/** What coordination servers say where there are several: to slaves, and of the metadata log in their directories. */
export const SERVER_WORDS = [
  'supported',
  'supported',
  'kept',
  'kept',
  'is-sure',
  'metadata',
  'fence',
  'view',
  'confirmed',
  'registered',
] satisfies readonly Word[];

/** Which message a trap waits for. */
export const wordOf = <Some>(words: readonly Some[], number: number): Some => {
  const word = words[number % words.length];
  invariant(word, 'there are words');
  return word;
};

interface Trap {
  readonly word: Word;
  readonly until: number;
  readonly spring: () => void;
}

export class Traps {
  /** One for each machine: a newer one takes the place of an older. */
  readonly #armed = new Map<Place, Trap>();

  arm(place: Place, trap: Trap): void {
    this.#armed.set(place, trap);
  }

  disarm(): void {
    this.#armed.clear();
  }

  /** A slave has done what its machine wanted in one step. */
  slaveSaid(place: Place, effects: readonly Effect[], now: number): void {
    if (this.#armed.size === 0) return;
    const word = this.#armed.get(place)?.word;
    if (word !== undefined && effects.some((effect) => isSaid(effect, word))) this.#spring(place, now);
  }

  coordinationSaid(place: Place, word: Word, now: number): void {
    if (this.#armed.get(place)?.word === word) this.#spring(place, now);
  }

  #spring(place: Place, now: number): void {
    const trap = this.#armed.get(place);
    this.#armed.delete(place);
    if (trap !== undefined && now <= trap.until) trap.spring();
  }
}

function isSaid(effect: Effect, word: Word): boolean {
  switch (effect.kind) {
    case 'tell':
      return effect.message.kind === word;
    case 'send':
      return effect.messages.some(({ kind }) => kind === word);
    case 'answer':
      return word === 'answer';
    default:
      return false;
  }
}
