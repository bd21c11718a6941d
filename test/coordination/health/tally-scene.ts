/** A heartbeat tally with a clock that a test moves. */
import { type SlaveId, slaveId, storeId } from '../../../src/common/ids.ts';
import { instant } from '../../../src/common/time.ts';
import {
  checkInvariants,
  type Effect,
  init,
  type Input,
  type State,
  step,
} from '../../../src/coordination/health/heartbeat-tally.ts';

export const s1 = slaveId('s1');
export const s2 = slaveId('s2');
export const s3 = slaveId('s3');
export const store = storeId('0'.repeat(32));
export const otherStore = storeId('f'.repeat(32));
const CONFIG = { heartbeatMs: 200, failureTimeoutMs: 600 };

/** A tally, the story it has told, and the numbers that a healthy slave would send next. */
export class Scene {
  readonly state: State = init(CONFIG, instant(0));
  #beats = 0;

  feed(input: Input): readonly Effect[] {
    const effects = step(this.state, input);
    checkInvariants(this.state);
    return effects;
  }

  enrol(slave: SlaveId, at: number, bootNonce = 'boot'): readonly Effect[] {
    return this.feed({ kind: 'enrolled', slave, store, bootNonce, now: instant(at) });
  }

  beat(
    slave: SlaveId,
    at: number,
    change: Partial<Extract<Input, { kind: 'beat' }>> = {},
  ): readonly Effect[] {
    this.#beats += 1;
    const numbers = { sequence: this.#beats, loopCounter: this.#beats, commitHung: false, unheard: [] };
    return this.feed({
      kind: 'beat',
      slave,
      store,
      bootNonce: 'boot',
      ...numbers,
      now: instant(at),
      ...change,
    });
  }

  tick(at: number): readonly Effect[] {
    return this.feed({ kind: 'tick', now: instant(at) });
  }

  socketRead(at: number): readonly Effect[] {
    return this.feed({ kind: 'socket-read', now: instant(at) });
  }

  /** A tick in time, with nothing waiting in the socket. */
  look(at: number): readonly Effect[] {
    const asked = this.tick(at);
    return asked.length === 0 ? [] : this.socketRead(at);
  }
}

/** These slaves have been heard in the first window; now it is 600, and the second one begins. */
export function settled(...slaves: readonly SlaveId[]): Scene {
  const scene = new Scene();
  for (const slave of slaves) scene.enrol(slave, 0);
  for (const slave of slaves) scene.beat(slave, 590);
  scene.look(600);
  return scene;
}
