/**
 * A copy of a running slave's directory, which is started at another address, and again, with its data set aside, whenever it has
 * been refused for good. It talks only to the coordination servers: to be admitted is a failure already.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { Cluster } from '../cluster.ts';
import type { SlaveStepsDeps } from '../slave-steps.ts';
import { SlaveProcess } from '../slave.ts';

const RESTART_MS = { least: 100, most: 1_000 };

export class Clone {
  refusals = 0;
  readonly #cluster: Cluster;
  readonly #slave: SlaveProcess;
  #isRemoved = false;

  constructor(cluster: Cluster, original: SlaveProcess) {
    this.#cluster = cluster;
    const name = { id: original.id, zone: undefined, host: `clone-of-${original.id}` };
    this.#slave = new SlaveProcess(name, cluster.world, { given: 0 }, this.#deps());
    this.#slave.directory = original.directory.clone();
    cluster.elsewhere.set(name.host, this.#slave);
    this.#start();
  }

  remove(): void {
    this.#isRemoved = true;
    this.#stop();
  }

  #start(): void {
    if (this.#isRemoved) return;
    this.#slave.start();
    this.#cluster.invariants.metadataLog.watch(this.#slave.voter, this.#slave.directory.metadataLog);
    this.#cluster.control.connect(this.#slave);
  }

  #stop(): void {
    this.#slave.crash();
    this.#cluster.control.break(this.#slave, true);
  }

  #onRefused(isFinal: boolean): void {
    const { world, control } = this.#cluster;
    if (isFinal) this.refusals += 1;
    if (!isFinal) return control.break(this.#slave);
    world.in(0, () => {
      this.#stop();
      this.#slave.directory = this.#slave.directory.wiped();
    });
    world.in(world.between(RESTART_MS.least, RESTART_MS.most), () => this.#start());
  }

  #deps(): SlaveStepsDeps {
    const nothing = (): void => undefined;
    const admitted = (): void => invariant(false, `a clone of ${this.#slave.id} is admitted, which lives`);
    return {
      tell: (message) => this.#cluster.control.tell(this.#slave, message),
      refused: (_, isFinal) => this.#onRefused(isFinal),
      failed: (why) => invariant(false, `a clone of a sound directory is broken: ${why}`),
      viewChanged: admitted,
      buried: admitted,
      rebuilt: admitted,
      drained: admitted,
      steppedDown: admitted,
      delays: this.#cluster.delays,
      counts: this.#cluster.coverage,
      writes: this.#cluster.invariants.writes,
      send: nothing,
      beats: nothing,
      answered: nothing,
      stepped: nothing,
      stored: nothing,
    };
  }
}
