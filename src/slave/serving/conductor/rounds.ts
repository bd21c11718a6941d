/** A slave's two parts in rounds, the conductor's and the owner's, and the messages between them. */
import type { SlaveId } from '../../../common/ids.ts';
import type { Usage } from '../../../common/message/usage.ts';
import { decoded, encoded } from '../../../common/wire/layout.ts';
import { ROUND_MESSAGE, type RoundMessage } from '../../../redis/rounds/steps.ts';
import { FormerAttempts } from '../rounds/former-attempts.ts';
import { Participant, type ParticipantDeps } from '../rounds/participant.ts';
import { Conductor, type ConductorDeps } from './conductor.ts';

interface RoundsDeps extends Omit<ParticipantDeps & ConductorDeps, 'send'> {
  send(to: SlaveId, bytes: Buffer): void;
}

/** A longer message is divided, so that it fits into a frame. */
const MESSAGE_BYTES_MAX = 32 << 20;

export class Rounds {
  readonly conductor: Conductor;
  readonly #participant: Participant;
  readonly #former: FormerAttempts;
  readonly #deps: RoundsDeps;

  constructor(deps: RoundsDeps) {
    this.#deps = deps;
    const send = (to: SlaveId, message: RoundMessage): void => this.#send(to, message);
    this.conductor = new Conductor({ ...deps, send });
    this.#participant = new Participant({ ...deps, send });
    this.#former = new FormerAttempts({ ...deps, send });
  }

  get usage(): Pick<Usage, 'rounds' | 'seals'> {
    const isRing = (this.#deps.host.state.view?.settings.partitions ?? 1) > 1;
    return isRing ? { rounds: this.conductor.meter.usage, seals: this.#participant.seals } : {};
  }

  /** A message that cannot be read is dropped, as if it were lost. */
  hear(from: SlaveId, bytes: Buffer): void {
    const message = decoded(ROUND_MESSAGE, bytes);
    if (message !== undefined) this.#take(from, message);
  }

  /** Call this from time to time. */
  review(): void {
    this.#participant.review();
    this.#former.review();
  }

  #take(from: SlaveId, message: RoundMessage): void {
    if (message.kind === 'steps') this.#participant.take(from, message.round, message.steps);
    else if (message.kind === 'outcomes') this.conductor.hear(message.outcomes);
    else if (message.kind === 'former') this.#former.take(from, message.message);
    else this.conductor.remind(message.partitions);
  }

  #send(to: SlaveId, message: RoundMessage): void {
    if (to === this.#deps.host.state.host.self.slave) return this.#take(to, message);
    const parts = ROUND_MESSAGE.sizeOf(message) > MESSAGE_BYTES_MAX ? singlesOf(message) : [message];
    for (const part of parts) this.#deps.send(to, encoded(ROUND_MESSAGE, part));
  }
}

function singlesOf(message: RoundMessage): readonly RoundMessage[] {
  if (message.kind === 'steps') return message.steps.map((step) => ({ ...message, steps: [step] }));
  if (message.kind !== 'outcomes') return [message];
  return message.outcomes.map((one) => ({ ...message, outcomes: [one] }));
}
