/** Sends series of growing inputs to real servers on small machines, none of which may die. */
import { addTo } from '../../../src/common/util/add-to.ts';
import { type Prng, prng } from '../../../src/common/util/prng.ts';
import { SEEDS } from '../../support/largest/forms.ts';
import { memoryOf } from '../../support/processes/memory.ts';
import {
  type PiazzaServer,
  piazzaServers,
  removeAll,
  untilHealthy,
} from '../../support/processes/piazza-servers.ts';
import { pause } from '../../support/processes/program.ts';
import { smallMachine } from '../../support/processes/small-machine.ts';
import { exchange, type Outcome } from './exchange.ts';
import { requestSeries } from './requests.ts';
import { type Input, inputOf, type Series, sharesOf, shuffled, times } from './series.ts';
import { valueSeries } from './values.ts';

export interface Setup {
  readonly seed: number;
  /** The memory of each machine. */
  readonly mib: number;
  readonly machines: number;
  readonly clients: number;
  readonly hasFullIndexes: boolean;
  readonly node?: string | undefined;
  readonly options?: readonly string[];
  /** Is told what became of each input but the preparations. */
  readonly tell?: ((line: string) => void) | undefined;
}

export interface Choice {
  /** How many series of each family are sent, and how many commands on each large value. */
  readonly series: number;
  readonly commands: number;
  /** Matches the family and name of the series to choose from. */
  readonly only?: RegExp | undefined;
}

export interface Result {
  readonly title: string;
  readonly outcomes: ReadonlySet<Outcome>;
  /** The most anonymous memory that a server had meanwhile. */
  readonly peakBytes: number;
  readonly failure: string | undefined;
}

const KEYS =
  'big to string hash list set zset geo stream hyperloglog json bloom timeseries vectorset suggestion indexed';
const CLEANUP = inputOf(
  `UNLINK ${KEYS}`,
  ...['index', 'new', 'many'].map((name) => `FT.DROPINDEX ${name} DD`),
  'ACL DELUSER u',
  'FUNCTION FLUSH',
  ['CONFIG', 'SET', 'notify-keyspace-events', ''],
  'FT.CONFIG SET TIMEOUT 0',
  ...SEEDS,
);

/** Errors of a server that has a fault, or has been absent. */
const FAULT = /internal error|hung or ran out|^CLUSTERDOWN|^UNCERTAIN (?!unconfirmed)|^TRYAGAIN/;

const EMPTY_INDEXES_A_MIB = 4;
const SAMPLE_MS = 20;

export function seriesOf(random: Prng, { series, commands, only }: Choice): readonly Series[] {
  const families = new Map<string, Series[]>();
  for (const one of shuffled([...requestSeries, ...valueSeries(random, commands)], random))
    if (only?.test(`${one.family}: ${one.name}`) !== false) addTo(families, one.family, one);
  return [...families.values()].flatMap((family) => family.slice(0, series));
}

export class MemoryTrial {
  readonly random: Prng;
  readonly #setup: Setup;
  #servers: readonly PiazzaServer[] = [];

  constructor(setup: Setup) {
    this.#setup = setup;
    this.random = prng(setup.seed);
  }

  /** Servers that have failed are replaced before the next series. */
  async run(series: Series): Promise<Result> {
    if (this.#servers.length === 0) await this.#start();
    const outcomes = new Set<Outcome>();
    let peakBytes = 0;
    const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, this.#ownBytes())), SAMPLE_MS);
    const failure = await this.#grow(series, outcomes).finally(() => clearInterval(sampler));
    if (failure !== undefined) await this.stop();
    return {
      title: `${series.family}: ${series.name}`,
      outcomes,
      peakBytes,
      failure,
    };
  }

  async stop(): Promise<void> {
    await removeAll(this.#servers);
    this.#servers = [];
  }

  /** An input that was refused to all clients is not sent at a larger size, and a refused preparation ends the series. */
  async #grow(series: Series, outcomes: Set<Outcome>): Promise<string | undefined> {
    const isOpen: boolean[] = [];
    const last = series.isStored ? this.#setup.mib / 1_024 : 1;
    for (const share of sharesOf(this.random, last, series.sizesADoubling)) {
      let place = 0;
      for (const input of series.inputsAt(share)) {
        if (!input.isPreparation && isOpen[(place += 1)] === false) continue;
        const ofInput = new Set<Outcome>();
        const failure = await this.#send(input, ofInput);
        if (failure !== undefined) return `at ${share.toFixed(3)} of ${input.title}: ${failure}`;
        for (const outcome of ofInput) outcomes.add(outcome);
        if (!input.isPreparation) isOpen[place] = ofInput.has('served');
        else if (!ofInput.has('served')) return this.#cleanUp();
      }
      if (!isOpen.includes(true)) break;
    }
    return this.#cleanUp();
  }

  #cleanUp(): Promise<string | undefined> {
    return this.#send({ ...CLEANUP, isPreparation: true }, new Set());
  }

  /** Returns what went wrong. Clients take turns among the machines. */
  async #send({ title, bytes, isPreparation }: Input, outcomes: Set<Outcome>): Promise<string | undefined> {
    const servers = shuffled(this.#servers, this.random);
    const targets = times(isPreparation ? 1 : this.#setup.clients, (at) => servers[at % servers.length]);
    const began = Date.now();
    const exchanges = await Promise.all(targets.flatMap((server) => (server ? exchange(server, bytes) : [])));
    for (const { outcome, error = '' } of exchanges) {
      outcomes.add(outcome);
      if (!isPreparation)
        this.#setup.tell?.(`  ${Date.now() - began} ms, ${outcome}: ${title.slice(0, 80)} ${error}`);
    }
    const probes = await Promise.all(servers.map((server) => exchange(server, inputOf('SET probe 1').bytes)));
    const bad =
      probes.find(({ outcome, error }) => outcome !== 'served' || error !== undefined) ??
      exchanges.find(({ outcome, error = '' }) => outcome === 'silent' || FAULT.test(error)) ??
      // Only when clients together hold too much may the server disconnect one.
      exchanges.find(({ outcome }) => outcome === 'disconnected' && exchanges.length === 1);
    if (bad === undefined) return undefined;
    await pause(500);
    const dead = servers.filter(({ program }) => program.isOver);
    const what = dead.length > 0 ? `${dead.length} died` : `${bad.outcome}, ${bad.error}`;
    return `${what}\n${(dead.length > 0 ? dead : servers).map(({ program }) => program.tail).join('\n')}`;
  }

  #ownBytes(): number {
    const running = this.#servers.filter(
      ({ program }) => program.process.signalCode === null && program.process.exitCode === null,
    );
    return Math.max(0, ...running.map(({ program }) => memoryOf(program.pid).own || 0));
  }

  async #start(): Promise<void> {
    const { machines, mib, node, options, hasFullIndexes } = this.#setup;
    this.#servers = piazzaServers(machines, options);
    for (const server of this.#servers) server.prefix = smallMachine(mib, node);
    await Promise.all(this.#servers.map((server) => server.start()));
    await untilHealthy(this.#servers);
    for (const input of [CLEANUP, ...(hasFullIndexes ? fillingOf(mib) : [])]) {
      const failure = await this.#send({ ...input, isPreparation: true }, new Set());
      if (failure !== undefined) throw new Error(`${input.title.slice(0, 100)}: ${failure}`);
    }
  }
}

/** Thousands of empty indexes, which fill the heap, and one whose texts take most of `--index-memory`. */
function fillingOf(mib: number): readonly Input[] {
  const empty = times(
    mib * EMPTY_INDEXES_A_MIB,
    (at) => `FT.CREATE e${at} PREFIX 1 e${at}: SCHEMA t TEXT g TAG n NUMERIC`,
  );
  const text = 'a'.repeat(10_000);
  return [
    inputOf(...empty, 'FT.CREATE full PREFIX 1 full: SCHEMA t TEXT SORTABLE UNF NOINDEX'),
    ...times(mib / 6, (batch) => inputOf(...times(100, (at) => `HSET full:${batch}:${at} t ${at}${text}`))),
    inputOf('FT.SEARCH full * LIMIT 0 0'),
  ];
}
