import { expect } from 'chai';
import fc from 'fast-check';

import { keyBeside, LargeCollection } from '../../../../src/transfer/load/large-collection.ts';
import { RefusedError } from '../../../../src/client/errors.ts';
import { OK, type Reply } from '../../../../src/common/reply.ts';
import { slotOf, slotOfKey } from '../../../../src/common/slot.ts';
import { KEY_BYTES_MAX } from '../../../../src/common/limits.ts';
import { recordOf } from '../../../../src/redis/datatypes/sorted-rows.ts';
import { encodeHead, FIRST_HEAD, HEAD_KEY } from '../../../../src/redis/datatypes/stream/layout.ts';
import { streamType } from '../../../../src/redis/datatypes/stream/type.ts';
import { encodeCollection } from '../../../../src/redis/datatypes/collection.ts';
import { bytesOf, dumpOf, lengthOf } from '../../../redis/rdb/dump-bytes.ts';
import { mapCluster, stringWorld, told, type Told } from '../../../cli/string-world.ts';

const COUNT = 140_000;
const names = Array.from({ length: COUNT }, (_, index) => `${index}`);
const items = Buffer.concat(names.map((name) => bytesOf(name)));
const dump = dumpOf(1, 'jobs', lengthOf(COUNT), items, 0, 'a', '1');

type Held = Map<string, readonly string[]>;

/** What a server does with a list, or a string. */
const commands: Readonly<Record<string, (held: Held, name: string, rest: readonly string[]) => Reply>> = {
  SET: (held, name, rest) => (held.set(name, rest), OK),
  RPUSH: (held, name, rest) => held.set(name, [...(held.get(name) ?? []), ...rest]).size,
  PEXPIRE: () => 1,
  PERSIST: () => 1,
  LLEN: (held, name) => held.get(name)?.length ?? 0,
  EXISTS: (held, name) => Number(held.has(name)),
  DEL: (held, name) => Number(held.delete(name)),
  RENAME(held, name, [to = '']) {
    held.set(to, held.get(name) ?? []);
    held.delete(name);
    return OK;
  },
  RENAMENX: (held, name, rest) => (held.has(rest[0] ?? '') ? 0 : (commands['RENAME']?.(held, name, rest), 1)),
};

/** After `last` commands it takes no more. */
function clusterOf(held: Held, { last = Infinity, ttl = 1_000 } = {}) {
  const asked: string[] = [];
  const cluster = mapCluster({
    command: (args) => {
      const [arg = '', name = '', ...rest] = args.map(String);
      if (arg === 'DBSIZE' || arg === 'PIAZZA') return Promise.resolve(arg === 'DBSIZE' ? 0 : []);
      if (asked.length >= last) return Promise.reject(new RefusedError('NOSPACE', 'full'));
      asked.push(arg);
      if (arg === 'PTTL') return Promise.resolve(ttl);
      return Promise.resolve(commands[arg]?.(held, name, rest));
    },
  });
  return { ...cluster, asked };
}

async function* inOne(bytes = dump): AsyncGenerator<Buffer> {
  yield bytes;
}

function restored(cluster: ReturnType<typeof clusterOf>, ...options: readonly string[]): Promise<Told> {
  const source = { bytes: undefined, read: inOne, close: () => Promise.resolve() };
  const world = stringWorld(cluster, { keepSource: () => Promise.resolve(source) });
  return told(world, 'restore', 'f', ...options);
}

describe('a collection that is too large for one write', () => {
  it('is restored as a whole, in its order', async () => {
    const held: Held = new Map();
    const { status: ended, err } = await restored(clusterOf(held));
    expect([ended, err]).to.deep.equal([0, ['restored 2 keys; 0 refused']]);
    expect([...held.keys()]).to.have.members(['jobs', 'a']);
    expect(held.get('jobs')).to.deep.equal(names);
  });

  it('keeps out all parts of a key that was there, also if that goes meanwhile', async () => {
    const asked: unknown[] = [];
    const send = ([arg]) => Promise.resolve(Number(asked.push(arg) === 1));
    const key = Buffer.from('l');
    const large = new LargeCollection(key, { send, keeps: true, wallMs: () => 0 });
    const value = encodeCollection({ type: 'list', isOutgrown: true, texts: [key], scores: [] });
    await large.add({ key, value, goesOn: true });
    expect([await large.add({ key, value }), asked]).to.deep.equal([undefined, ['EXISTS']]);
  });

  it('puts a stream without entries in place', async () => {
    const asked: unknown[] = [];
    const send = ([arg]) => Promise.resolve((asked.push(arg), arg === 'XLEN' ? 0 : OK));
    const key = Buffer.from('s');
    const large = new LargeCollection(key, { send, keeps: false, wallMs: () => 0 });
    await large.add({ key, value: recordOf(streamType, [[HEAD_KEY, encodeHead(FIRST_HEAD)]]) });
    expect(asked.at(-1)).to.equal('RENAME');
  });

  it('is done if its time passes just before it is renamed', async () => {
    const replies = { LLEN: 1, EXISTS: 0 };
    const gone = new RefusedError('ERR', 'no such key');
    const send = ([arg]) => (arg === 'RENAME' ? Promise.reject(gone) : Promise.resolve(replies[arg] ?? OK));
    const key = Buffer.from('l');
    const value = encodeCollection({ type: 'list', isOutgrown: true, texts: [key], scores: [] });
    const large = new LargeCollection(key, { send, keeps: false, wallMs: () => 0 });
    expect(await large.add({ key, value, expiresAtMs: 5 })).to.equal(OK);
  });

  for (const [when, time, outcome] of [
    ['have expired', 1_000, 'stored'],
    ['expire in an hour', 3_600_000, 'not all of its 2 elements were there at the end'],
  ] as const)
    it(`lacks one of two fields that ${when}: ${outcome}`, async () => {
      const key = Buffer.from('h');
      const large = new LargeCollection(key, {
        send: () => Promise.resolve(1),
        keeps: false,
        wallMs: () => 2_000,
      });
      const texts = ['a', '1', 'b', '2'].map((text) => Buffer.from(text));
      const value = encodeCollection({ type: 'hash', isOutgrown: true, texts, scores: [time, time] });
      const said = await large.add({ key, value }).then(
        () => 'stored',
        ({ message }) => message,
      );
      expect(said).to.contain(outcome);
    });

  it('is not there in part, wherever that is interrupted, and comes when it is run again', async () => {
    const whole = clusterOf(new Map());
    await restored(whole, '--merge', 'replace');
    for (const merge of ['keep', 'replace'])
      for (const last of [2, whole.asked.indexOf('RENAME')]) {
        const held: Held = new Map();
        const { err } = await restored(clusterOf(held, { last }), '--merge', merge);
        expect(err.join()).to.contain(`run it again with --merge ${merge}`);
        expect([held.size, held.has('jobs')], `${merge} ${last}`).to.deep.equal([1, false]);
        await restored(clusterOf(held), '--merge', merge);
        expect(held.get('jobs')).to.deep.equal(names);
      }
  });

  it('is refused if it was evicted and made anew on the way', async () => {
    const held: Held = new Map();
    const { err } = await restored(clusterOf(held, { ttl: -1 }));
    expect(err.join()).to.contain('evicted');
    expect(held.has('jobs')).to.equal(false);
  });

  it('replaces what is there, or leaves it', async () => {
    for (const [merge, wanted, report] of [
      ['keep', ['x'], 'restored 1 key; 0 refused; 1 kept as they were'],
      ['replace', names, 'restored 2 keys; 0 refused'],
    ] as const) {
      const held: Held = new Map([['jobs', ['x']]]);
      const { err } = await restored(clusterOf(held), '--merge', merge);
      expect([err, held.get('jobs')]).to.deep.equal([[report], wanted]);
    }
  });

  it('is left out as a whole if one of its last elements is too large', async () => {
    const list = bytesOf(
      1,
      'jobs',
      lengthOf(names.length + 1),
      Buffer.concat(names.map((name) => bytesOf(name))),
    );
    const read = (): AsyncGenerator<Buffer> =>
      inOne(
        dumpOf(list, Buffer.concat([lengthOf((128 << 20) + 1), Buffer.alloc((128 << 20) + 1)]), 0, 'a', '1'),
      );
    const held: Held = new Map();
    const source = { bytes: undefined, read, close: () => Promise.resolve() };
    const world = stringWorld(clusterOf(held), { keepSource: () => Promise.resolve(source) });
    expect((await told(world, 'restore', 'f', '--partly')).err).to.deep.equal([
      'left out: 1 value of more than 128 MiB: "jobs"',
      'restored 1 key; 0 refused; 1 left out',
    ]);
    expect([...held.keys()]).to.deep.equal(['a']);
  });

  it('is put together in the same slot under a slot rule', () => {
    const sharding = { partitions: 256, together: { patterns: ['bull:*:'], databases: [] } };
    const slotThere = (name: string) => slotOfKey(name, sharding);
    for (const name of ['bull:mail:wait', 'bull:mail', `bull:${'x'.repeat(70)}:wait`])
      expect(slotThere(keyBeside(Buffer.from(name), 'id', slotThere).toString())).to.equal(slotThere(name));
  });

  it('gets its temporary name without a search', () => {
    let tries = 0;
    const slotThere = (name: string) => {
      tries += 1;
      return slotOf(name);
    };
    for (const name of ['jobs', '{user:1}:jobs']) keyBeside(Buffer.from(name), 'id', slotThere);
    expect(tries).to.equal(4);
  });

  it('is put together in the same slot, under a name that is not too long', () => {
    const name = fc.stringMatching(/^[a-c{}]{0,12}$/);
    const long = fc
      .tuple(name, fc.constantFrom(0, 60, 1_000))
      .map(([text, count]) => 'x'.repeat(count) + text);
    fc.assert(
      fc.property(long, (text) => {
        const beside = keyBeside(Buffer.from(text), '0123456789abcdef').toString('latin1');
        expect(slotOf(beside)).to.equal(slotOf(text));
        expect(beside).to.not.equal(text);
        expect(beside.length).to.be.at.most(KEY_BYTES_MAX);
      }),
      { numRuns: 30 },
    );
  });
});
