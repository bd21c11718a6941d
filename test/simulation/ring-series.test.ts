/** Time series in a calm ring: queries by labels, and compaction rules between partitions. */
import { expect } from 'chai';

import type { Answer } from '../judge/history.ts';
import { ask, Clients, type Command, type Task } from './transactions/clients.ts';
import { Ring } from './transactions/ring.ts';

const NAMES = Array.from({ length: 8 }, (_, n) => `s${n}`);

const commandOf = (line: string | Command): Command => (typeof line === 'string' ? line.split(' ') : line);

class Scene {
  readonly #ring = new Ring(1, 'successor', { hasGatewaysInSlaves: false, requestTimeoutMs: 10_000 });
  readonly #clients = new Clients(this.#ring.world);

  constructor() {
    this.#ring.open();
    this.say(...NAMES.map((name) => `TS.CREATE ${name} LABELS kind raw`));
  }

  /** Sends a pipeline, and returns its last reply. */
  say(...lines: readonly (string | Command)[]): Answer {
    let heard: Answer;
    function* task(): Task {
      heard = yield* ask(...lines.map(commandOf));
    }
    this.run(task());
    return heard;
  }

  run(...tasks: readonly Task[]): void {
    const { gateways } = this.#ring;
    for (const [place, task] of tasks.entries()) this.#clients.start(gateways[place % gateways.length], task);
    this.#ring.passUntil('every client is answered', () => this.#clients.unanswered);
  }
}

describe("a query by labels at a ring's gateway", () => {
  it('finds the series of all partitions, in order', () => {
    const scene = new Scene();
    expect(scene.say('TS.QUERYINDEX kind=raw')).to.deep.equal(NAMES);
    scene.say(...NAMES.map((name, n) => `TS.ADD ${name} 5 ${n}`));
    const [[, , samples]] = scene.say('TS.MRANGE - + FILTER kind=raw GROUPBY kind REDUCE sum') as Answer[][];
    expect(samples).to.deep.equal([[5, '28']]);
  });

  it('sees the writes before it in its transaction', () => {
    const writes = [
      'DEL s0 s1 s2',
      'TS.ALTER s3 LABELS kind other',
      'RENAME s4 t',
      'TS.ADD s5 1 7',
      'SET s6 x',
    ];
    const replies = new Scene().say('MULTI', ...writes, 'TS.MGET FILTER kind=raw', 'EXEC') as Answer[];
    expect(replies.at(-1)).to.deep.equal([
      ['s5', [], [1, '7']],
      ['s7', [], []],
      ['t', [], []],
    ]);
  });

  it('sees the writes before it in its script', () => {
    const script = `local before = redis.call('TS.QUERYINDEX', 'kind=raw')
      redis.call('DEL', unpack(before, 2))
      redis.call('TS.CREATE', 'new', 'LABELS', 'kind', 'raw')
      return {#before, redis.call('TS.QUERYINDEX', 'kind=raw')}`;
    expect(new Scene().say(['EVAL', script, 0])).to.deep.equal([NAMES.length, ['new', 's0']]);
  });

  it('reads the pages of a large series that its transaction has changed', () => {
    const scene = new Scene();
    scene.say(['TS.MADD', ...Array.from({ length: 2_000 }, (_, at) => ['s0', at, 1]).flat()]);
    const query = 'TS.MRANGE - + AGGREGATION sum 10000 EXCLUDEEMPTY FILTER kind=raw';
    expect(scene.say('MULTI', 'TS.ADD s0 2000 1', query, 'EXEC')).to.deep.equal([
      2_000,
      [['s0', [], [[0, '2001']]]],
    ]);
  });

  it('finds a series once while it is renamed', () => {
    const counts: number[] = [];
    function* renaming(): Task {
      for (let turn = 0; counts.length < 20; turn += 1)
        yield* ask(['RENAME', turn === 0 ? 's0' : `r${turn}`, `r${turn + 1}`]);
    }
    function* querying(): Task {
      while (counts.length < 20) counts.push((yield* ask(['TS.QUERYINDEX', 'kind=raw'])).length);
    }
    new Scene().run(renaming(), querying());
    expect(new Set(counts)).to.deep.equal(new Set([NAMES.length]));
  });
});

describe("compaction rules without tags, at a ring's gateway", () => {
  function withRules(): Scene {
    const scene = new Scene();
    scene.say(...NAMES.map((name) => `TS.CREATE sum:${name} LABELS kind sum`));
    for (const name of NAMES)
      expect(scene.say(`TS.CREATERULE ${name} sum:${name} AGGREGATION sum 10`)).to.equal('OK');
    return scene;
  }

  const TIMES = [1, 2, 11, 12, 21];
  const linesAt = (time: number): string[] => NAMES.map((name) => `TS.ADD ${name} ${time} ${time}`);
  const sums = (...samples: readonly Answer[]): Answer => NAMES.map((name) => [`sum:${name}`, [], samples]);

  for (const [way, send] of Object.entries<(scene: Scene, time: number) => void>({
    'lone commands': (scene, time) => linesAt(time).forEach((line) => scene.say(line)),
    'scattered pipelines': (scene, time) => scene.say(...linesAt(time)),
    'TS.MADD': (scene, time) => scene.say(['TS.MADD', ...NAMES.flatMap((name) => [name, time, time])]),
    'a transaction': (scene, time) => scene.say('MULTI', ...linesAt(time), 'EXEC'),
    'transactions on one key': (scene, time) =>
      linesAt(time).forEach((line) => scene.say('MULTI', line, 'EXEC')),
  }))
    it(`lose no bucket with ${way}`, () => {
      const scene = withRules();
      for (const time of TIMES) send(scene, time);
      expect(scene.say('TS.MRANGE - + FILTER kind=sum')).to.deep.equal(sums([0, '3'], [10, '23']));
    });

  it('do each command of a pipeline once, although it is sent again', () => {
    const scene = withRules();
    expect(scene.say(...TIMES.flatMap((time) => [...linesAt(time), 'INCR n']))).to.equal(TIMES.length);
    expect(scene.say('TS.MRANGE - + FILTER kind=sum')).to.deep.equal(sums([0, '3'], [10, '23']));
  });

  it('keep the order of a pipeline within one partition', () => {
    const scene = withRules();
    for (const name of NAMES) {
      const lines = TIMES.flatMap((time) => [`TS.ADD ${name} ${time} 1`, `APPEND {${name}}log ${time},`]);
      expect(scene.say(...lines, `GET {${name}}log`)).to.equal(`${TIMES.join()},`);
      expect(scene.say(`TS.RANGE sum:${name} - +`)).to.deep.equal([
        [0, '2'],
        [10, '2'],
      ]);
    }
  });

  it('show their open buckets with LATEST', () => {
    const scene = withRules();
    scene.say(...linesAt(1), ...linesAt(2));
    expect(scene.say('TS.MRANGE - + LATEST FILTER kind=sum')).to.deep.equal(sums([0, '3']));
    for (const name of NAMES) {
      expect(scene.say(`TS.GET sum:${name} LATEST`)).to.deep.equal([0, '3']);
      expect(scene.say(...[...NAMES, name].map((one) => `TS.GET sum:${one} LATEST`))).to.deep.equal([0, '3']);
    }
  });

  it('follow a RENAME of either series', () => {
    const scene = withRules();
    scene.say(...linesAt(1), 'RENAME s0 from', 'RENAME sum:s0 to', 'TS.ADD from 11 1');
    expect(scene.say('TS.RANGE to - +')).to.deep.equal([[0, '1']]);
    expect(scene.say('TS.INFO to')).to.include('from');
  });
});
