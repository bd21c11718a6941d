/**
 * What this machine answers and tells the others about its clients (`other-clients.ts`). Only servers reach it, over the mesh, and
 * the rights of a client are checked at its own machine.
 *
 * | question | answer |
 * | --- | --- |
 * | `client version subcommand …` | that of CLIENT. `version`: that of the asker's pause |
 * | `counts` | the numbers of connected, blocked and tracking clients |
 * | `rewritten` | OK, or the error of the last CONFIG REWRITE here |
 * | `is-blocked id` | 1 or 0 |
 * | `target id` | 1 if the client is here. It is then sent invalidations (`tracking/redirects.ts`) |
 *
 * A machine that starts or returns is told of the pause, by the item `pause`. Each PAUSE and UNPAUSE raises a version, so that one
 * which has missed the end of a pause does not bring it back.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, isList, OK, type Reply } from '../../../common/reply.ts';
import { isWord } from '../../commands/parse/word.ts';
import type { Subscribers } from '../../pubsub/subscribers.ts';
import { type Item, itemOf, numberIn } from '../../pubsub/frames.ts';
import { type Participant, slaveIn } from '../../pubsub/machines.ts';
import type { PubSub } from '../../pubsub/pubsub.ts';
import { rewriteFailure } from '../config/rewrites.ts';
import type { SessionDeps } from '../session.ts';
import { Redirects } from '../tracking/redirects.ts';
import { aboutOthers } from './client-commands.ts';

export interface ClientCounts {
  readonly connected: number;
  readonly blocked: number;
  readonly tracking: number;
}

/** What it uses of `dispatcher.ts`. */
export interface OwnClientsDeps extends SessionDeps {
  readonly pubsub: PubSub;
  readonly subscribers: Subscribers;
  readonly counts: ClientCounts;
}

export const NO_CLIENTS: ClientCounts = { connected: 0, blocked: 0, tracking: 0 };

const unknownQuestion = new Failure('ERR another machine does not support this: upgrade it first');

export const wordsOf = (...words: readonly string[]): readonly Buffer[] =>
  words.map((word) => Buffer.from(word));

export function countsIn(answer: Reply): ClientCounts {
  const numbers = isList(answer) ? answer.filter((one) => typeof one === 'number') : [];
  const [connected = 0, blocked = 0, tracking = 0] = numbers;
  return { connected, blocked, tracking };
}

export const together = (a: ClientCounts, b: ClientCounts): ClientCounts => ({
  connected: a.connected + b.connected,
  blocked: a.blocked + b.blocked,
  tracking: a.tracking + b.tracking,
});

const isAboutPause = (word: Buffer = EMPTY): boolean => isWord(word, 'pause') || isWord(word, 'unpause');

export class OwnClients implements Participant {
  readonly redirects: Redirects;
  readonly #dispatcher: OwnClientsDeps;
  readonly #counts = new Map<string, ClientCounts>();
  #pauseVersion = 0;

  constructor(dispatcher: OwnClientsDeps) {
    this.#dispatcher = dispatcher;
    this.redirects = new Redirects(dispatcher.pubsub.machines, dispatcher.tracking);
    dispatcher.tracking.remoteTargetOf = (id) => this.redirects.targetOf(id);
    dispatcher.subscribers.monitors.isShared = true;
    dispatcher.pubsub.machines.join(this);
  }

  get countsElsewhere(): ClientCounts {
    return [...this.#counts.values()].reduce(together, NO_CLIENTS);
  }

  counted(machine: string, counts: ClientCounts): void {
    this.#counts.set(machine, counts);
  }

  /** For a CLIENT command that has run here. */
  questionOf([, ...words]: readonly Buffer[]): readonly Buffer[] {
    if (isAboutPause(words[0])) this.#pauseVersion += 1;
    return [...wordsOf('client', `${this.#pauseVersion}`), ...words];
  }

  allShared(): readonly Item[] {
    const { leftMs, isForAll } = this.#dispatcher.pause.state;
    const pause = itemOf('pause', `${this.#pauseVersion}`, `${leftMs} ${isForAll ? 'all' : 'write'}`);
    return [pause, this.#dispatcher.subscribers.monitors.item];
  }

  answer([kind = EMPTY, ...words]: readonly Buffer[], machine: string): Reply {
    if (isWord(kind, 'client')) return this.#run(words);
    if (isWord(kind, 'rewritten')) {
      const { failure } = this.#dispatcher.settings.rewrites;
      return failure === undefined
        ? OK
        : rewriteFailure(`at ${slaveIn(this.#dispatcher.pubsub.name ?? '')}: ${failure}`);
    }
    if (isWord(kind, 'counts')) {
      const { connected, blocked, tracking } = this.#dispatcher.counts;
      return [connected, blocked, tracking];
    }
    const session = this.#dispatcher.sessionOf(Number(words[0]?.toString('latin1')));
    if (isWord(kind, 'is-blocked'))
      return Number(session !== undefined && this.#dispatcher.blocked.isWaiting(session));
    if (!isWord(kind, 'target')) return unknownQuestion;
    if (session !== undefined) this.redirects.named(session, machine);
    return Number(session !== undefined);
  }

  heard(item: Item, machine: string): void {
    if (item.kind === 'pause') return this.#onPause(item);
    this.#dispatcher.subscribers.monitors.heard(item, machine);
    this.redirects.heard(item);
  }

  lost(machine: string): void {
    this.#counts.delete(machine);
    this.#dispatcher.subscribers.monitors.lost(machine);
    this.redirects.lost(machine);
  }

  /** The version stands where CLIENT has its name. */
  #run(args: readonly Buffer[]): Reply {
    const [version = EMPTY, word] = args;
    if (isAboutPause(word)) this.#pauseVersion = Math.max(this.#pauseVersion, numberIn(version) ?? 0);
    return aboutOthers(args, this.#dispatcher) ?? unknownQuestion;
  }

  #onPause({ name, value }: Item): void {
    const version = numberIn(name) ?? 0;
    if (version <= this.#pauseVersion) return;
    this.#pauseVersion = version;
    const [leftMs, mode] = value.toString('latin1').split(' ');
    this.#dispatcher.pause.adopt({ leftMs: Number(leftMs), isForAll: mode === 'all' });
  }
}
