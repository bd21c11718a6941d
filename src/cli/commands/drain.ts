/**
 * drain ID: moves all data off a slave, and waits until the slave has left the cluster.
 *
 * The request is sent once, and the cluster then drains the slave by itself, so an interrupt only stops the waiting.
 * The command polls the status, even through outages of the coordination server, until the slave is no longer listed.
 */
import { PiazzaError } from '../../client/errors.ts';
import { DrainText } from '../format/drain-text.ts';
import { ProgressBar } from '../../transfer/progress.ts';
import { SLAVE_NAME, slaveNamed } from '../slave-names.ts';
import { exit, type ExitStatus } from '../world.ts';
import { type Command, type Context, printJson } from './command.ts';

const LOOK_EVERY_MS = 500;
/** The timeout of one status request. Polling continues after a timeout. */
const LOOK_MS_MAX = 1_500;
/** How often to print a line if there is no terminal for a bar. */
const LINE_EVERY_MS = 5_000;

export const drain: Command = (parser, run) =>
  parser.command(
    'drain <id>',
    'Move all data off a slave and remove it from the cluster; waits until that is done',
    (args) => args.positional('id', SLAVE_NAME),
    ({ id, ...global }) =>
      run(global, async (context) => {
        const slave = await slaveNamed(id, context);
        await context.cluster.drain(slave, context.call);
        return new Drain(context, slave).run();
      }),
  );

class Drain {
  readonly #context: Context;
  readonly #slave: string;
  readonly #progress: ProgressBar;
  readonly #text: DrainText;
  #wasDraining = false;
  #isAway = false;
  #lineAt = -Infinity;

  constructor(context: Context, slave: string) {
    this.#context = context;
    this.#slave = slave;
    this.#progress = new ProgressBar('drain', context.world);
    this.#text = new DrainText(slave);
  }

  async run(): Promise<ExitStatus> {
    const { world, call } = this.#context;
    try {
      while (!call.signal.aborted) {
        const ended = await this.#look();
        if (ended !== undefined) return await this.#finish(ended);
        await world.sleep(LOOK_EVERY_MS, call.signal);
      }
    } finally {
      this.#progress.end();
    }
    world.complain(`interrupted, but ${this.#slave} goes on draining: status shows how far it is`);
    return exit.uncertain;
  }

  /**
   * Returns undefined while the drain goes on, an empty string when it is done, and otherwise the reason why it failed.
   */
  async #look(): Promise<string | undefined> {
    const { world, cluster, call } = this.#context;
    try {
      const timeoutMs = Math.min(LOOK_MS_MAX, call.timeoutMs);
      const { slaves } = await cluster.status({ ...call, timeoutMs });
      this.#isAway = false;
      const found = slaves.find(({ id }) => id === this.#slave);
      if (found === undefined) return '';
      if (found.state === 'dead') return this.#text.died(found);
      if (this.#wasDraining && found.state !== 'draining')
        return `${this.#slave} was started again and is no longer draining: it is ${found.state}`;
      this.#wasDraining ||= found.state === 'draining';
      this.#text.add(found, world.monotonicMs());
      this.#show();
    } catch (error) {
      if (!(error instanceof PiazzaError)) throw error;
      this.#sayAway(error);
    }
    return undefined;
  }

  #show(): void {
    const { world } = this.#context;
    if (world.terminal.err) return this.#progress.draw(() => this.#text.bar());
    if (world.monotonicMs() - this.#lineAt < LINE_EVERY_MS) return;
    this.#lineAt = world.monotonicMs();
    world.complain(this.#text.line());
  }

  #sayAway({ code, message }: PiazzaError): void {
    const { world, call } = this.#context;
    if (this.#isAway || call.signal.aborted) return;
    this.#isAway = true;
    this.#progress.end();
    world.complain(`${code} ${message}; ${this.#slave} goes on draining, and this command asks again`);
  }

  async #finish(why: string): Promise<ExitStatus> {
    const { world, json } = this.#context;
    this.#progress.end();
    const drained = why === '';
    if (json) await printJson(this.#context, { slave: this.#slave, drained });
    else if (drained) await world.out('drained\n');
    if (!drained) world.complain(why);
    return drained ? exit.done : exit.refused;
  }
}
