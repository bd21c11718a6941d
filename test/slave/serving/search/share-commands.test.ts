import { expect } from 'chai';

import { decoded, encoded } from '../../../../src/common/wire/layout.ts';
import { encodeCommand } from '../../../../src/redis/resp/writer.ts';
import { argsOf } from '../../../../src/redis/search/schema/create-command.ts';
import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import { CATALOG, SEARCH_MESSAGE, SHARE_STEP, SUMMARY } from '../../../../src/redis/search/ring/messages.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../../src/redis/search/settings.ts';
import {
  catalogFlush,
  catalogRead,
  documentsDeletion,
} from '../../../../src/slave/serving/search/catalog-commands.ts';
import { ShareCommands } from '../../../../src/slave/serving/search/share-commands.ts';
import { Client, nobody } from '../../../../src/slave/serving/links/client.ts';
import { indexCacheOn } from '../../../simulation/storage/index-cache.ts';
import { Volume } from '../../../simulation/storage/volume.ts';
import { World } from '../../../simulation/world.ts';
import { documents } from './searching-slave.ts';
import { SlaveDispatcher } from '../../../support/fakes/slave-dispatcher.ts';

const argsIn = (line: string): Buffer[] => line.split(' ').map((word) => Buffer.from(word));

/** Keys with this tag are in partition 0. */
const TAG = '{b}';

function catalogAt(seq: number, ...schemas: readonly string[]) {
  const definitions = schemas.map((line) => {
    const schema = parseSchema(argsIn(`FT.CREATE ${line}`));
    return { name: schema.name, serial: 0, record: encodeCommand(argsOf(schema)) };
  });
  return { epoch: 1, seq, definitions, settings: SEARCH_SETTINGS_PRESET };
}

const ALL = 'i SCHEMA n NUMERIC';
const SOME = 'i FILTER @n<2 SCHEMA n NUMERIC';

class RingSlave {
  readonly slave = new SlaveDispatcher({ partitions: 4 });
  readonly state = this.slave.bench.state;
  readonly #shares = new ShareCommands(this.slave.host, this.slave.commands.data);

  constructor(count = 5) {
    this.slave.say(...documents(count, TAG));
  }

  get names(): readonly string[] {
    return [...this.state.ringIndexes.manager.byName.keys()];
  }

  send(message, line = 'FT.SEARCH i * LIMIT 0 0') {
    let heard;
    const answer = (reply): void => void (heard = reply);
    const client = new Client({ ...nobody, reply: answer, defer: () => ({ ...nobody.defer(), answer }) });
    this.#shares.take(client, [encoded(SEARCH_MESSAGE, message), ...argsIn(line)]);
    this.slave.say();
    return Buffer.isBuffer(heard) ? decoded(SHARE_STEP, heard) : heard;
  }

  /** The number of matches in the partitions that are covered, or why there are none. */
  count(catalog, partitions = [0, 1]): string {
    const question = { kind: 'results', corpus: undefined };
    let step = this.send({ kind: 'begin', partitions, catalog, question, isResp3: false });
    if (step.kind === 'indexing' || step.kind === 'again') {
      this.slave.bench.feed({ kind: 'tick' });
      return this.count(catalog, partitions);
    }
    const { covered } = step;
    while (step.job !== undefined) step = this.send({ kind: 'resume', job: step.job, partition: 0 });
    return step.kind === 'rows' ? `${decoded(SUMMARY, step.summary).total} in ${covered.join()}` : step.kind;
  }
}

describe("a batch of a ring's drop", () => {
  it('spares and names the keys that were written after they were found', () => {
    const { slave, state } = new RingSlave();
    const seq = state.replicas[0].committed;
    slave.say(`HSET ${TAG}1 n 7`);
    const batch = documentsDeletion(state, argsIn(`0 ${seq} ${TAG}0 ${TAG}1 ${TAG}2`));
    const replies = [];
    const answer = (reply): void => void replies.push(`${reply}`);
    slave.commands.data.write(new Client({ ...nobody, defer: () => ({ ...nobody.defer(), answer }) }), batch);
    slave.say();
    expect([replies, slave.say(`EXISTS ${TAG}1`, 'DBSIZE')]).to.deep.equal([[`${TAG}1`], [':1', ':3']]);
  });
});

describe("a ring's catalog", () => {
  for (const [what, drop] of [
    ['a drop', (slave) => slave.say('FT.DROPINDEX i')],
    ['a flush', (slave) => slave.commands.data.write(new Client(nobody), catalogFlush(slave.bench.state))],
  ] as const)
    it(`gives an index a new serial number after ${what}`, () => {
      const { slave, state } = new RingSlave(0);
      slave.say(`FT.CREATE ${ALL}`);
      drop(slave);
      expect(slave.say(`FT.CREATE ${ALL}`)).to.deep.equal(['+OK']);
      const { definitions } = decoded(CATALOG, catalogRead(state, []).run.look());
      expect(definitions.map(({ serial }) => serial)).to.deep.equal([2]);
    });
});

describe("a share of a ring's search", () => {
  it('covers only partitions that the slave owns', () => {
    const ring = new RingSlave();
    expect([ring.count(catalogAt(1, ALL)), ring.count(catalogAt(1, ALL), [2])]).to.deep.equal([
      '5 in 0',
      'refused',
    ]);
  });

  it('takes a later definition, and refuses an earlier one that differs', () => {
    const ring = new RingSlave();
    const counts = [catalogAt(1, ALL), catalogAt(3, SOME), catalogAt(2, ALL), catalogAt(2, SOME)].map((one) =>
      ring.count(one),
    );
    expect(counts).to.deep.equal(['5 in 0', '2 in 0', 'changed', '2 in 0']);
  });

  it('keeps an index that is newer than a catalog, and drops one that is older', () => {
    const ring = new RingSlave();
    ring.count(catalogAt(5, ALL));
    ring.send({ kind: 'catalog', catalog: catalogAt(4, 'j SCHEMA t TAG') });
    expect(ring.names).to.have.members(['i', 'j']);
    ring.send({ kind: 'catalog', catalog: catalogAt(6) });
    expect([ring.names, ring.count(catalogAt(5, ALL))]).to.deep.equal([[], 'changed']);
  });

  it('lacks the documents of a table that a flush has replaced', () => {
    const ring = new RingSlave(600);
    const { table } = ring.state.replicas[0];
    ring.count(catalogAt(1, ALL));
    ring.slave.say('FLUSHALL', `HSET ${TAG}new n 1`);
    expect(ring.state.replicas[0].table).not.to.equal(table);
    expect(ring.count(catalogAt(1, ALL))).to.equal('1 in 0');
  });

  it('leaves out an expired document only behind an entry of that time', () => {
    const ring = new RingSlave();
    ring.count(catalogAt(1, ALL));
    ring.slave.say(`PEXPIRE ${TAG}0 50`);
    const { table } = ring.state.replicas[0];
    const expiresAt = table.stamp + 50;
    ring.slave.bench.now += 60;
    expect(ring.count(catalogAt(1, ALL))).to.equal('4 in 0');
    expect(table.stamp).to.be.at.least(expiresAt);
  });

  it('is refused from a fence on, since another slave may own the partition', () => {
    const ring = new RingSlave();
    ring.count(catalogAt(1, ALL));
    ring.slave.bench.fence(4);
    expect(ring.count(catalogAt(1, ALL))).to.equal('refused');
  });

  it('waits until a partition that has just come is indexed', () => {
    const ring = new RingSlave();
    const [replica] = ring.state.replicas.splice(0);
    ring.send({ kind: 'catalog', catalog: catalogAt(1, ALL) });
    ring.slave.bench.feed({ kind: 'tick' });
    ring.state.replicas[0] = replica;
    expect(ring.count(catalogAt(1, ALL))).to.equal('5 in 0');
  });

  for (const [what, change, count] of [
    ['nothing has changed', [], 600],
    ['its log has the changes', [`DEL ${TAG}1`, `HSET ${TAG}new n 1`, `HSET ${TAG}other n 1`], 601],
    ['a flush has come between', ['FLUSHALL', ...documents(50, `${TAG}new`)], 50],
  ] as const)
    it(`uses a saved index after a start, when ${what}`, () => {
      const ring = new RingSlave(600);
      const { state } = ring;
      const operations: (() => void)[] = [];
      const never = (): undefined => undefined;
      const later = (then: () => void): void => void operations.push(then);
      const conditions = {
        later,
        isFull: () => false,
        errorOf: never,
        warn: expect.fail,
        onGraphSearch: never,
      };
      state.config.indexCache = indexCacheOn(new Volume(new World(1)), conditions);
      state.config.logKeepBytes = 1 << 20;
      const start = (sliceSteps: number, ticks: number): void => {
        state.host.limits = {
          ...state.host.limits,
          search: { ...state.host.limits.search, sliceSteps, reviewMs: 0 },
        };
        ring.send({ kind: 'catalog', catalog: catalogAt(1, ALL) });
        for (let left = ticks; left > 0; left -= 1) {
          ring.slave.bench.feed({ kind: 'tick' });
          while (operations.length > 0) operations.shift()();
        }
      };
      start(1_000, 10);
      state.ringIndexes = state.indexCache = state.search = state.replicas[0].table.ringIndexes = undefined;
      state.config.nonce += '+';
      ring.slave.say(...change);
      start(1, 1);
      expect([state.indexCache.saved.loads, ring.count(catalogAt(1, ALL))]).to.deep.equal([
        1,
        `${count} in 0`,
      ]);
    });

  it('is refused for a job that the slave lacks', () => {
    expect(new RingSlave().send({ kind: 'resume', job: '1-2', partition: 0 })).to.deep.equal({
      kind: 'refused',
    });
  });
});
