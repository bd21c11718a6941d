import { Readable } from 'node:stream';

import { expect } from 'chai';

import { dumpOf } from '../../src/redis/frontend/scripting/library-dump.ts';
import { RefusedError, UnreachableError } from '../../src/client/errors.ts';
import { decodeCollection } from '../../src/redis/datatypes/collection.ts';
import { valueIn } from '../../src/redis/dumps/payload.ts';
import { mapCluster, status, stringWorld, told } from './string-world.ts';

describe('status --watch', () => {
  /** Looks as often as there are replies, then is told to stop. */
  async function watched(
    replies: readonly (typeof status | Error)[],
    terminal: boolean,
    ...options: readonly string[]
  ) {
    const stop = new AbortController();
    let look = 0;
    const cluster = mapCluster({
      status: () => {
        const reply = replies[look] ?? status;
        look += 1;
        return reply instanceof Error ? Promise.reject(reply) : Promise.resolve(reply);
      },
    });
    const world = stringWorld(cluster, {
      signal: stop.signal,
      terminal: {
        out: terminal,
        err: false,
        color: false,
        newline: terminal,
        columns: () => 80,
        rows: () => 4,
      },
      sleep: () => {
        if (look >= replies.length) stop.abort();
        return Promise.resolve();
      },
    });
    return told(world, 'status', '--watch', ...options);
  }

  it('writes a line for each change into a pipe, also while nobody can be reached', async () => {
    const changed = { ...status, epoch: 13 };
    const away = new UnreachableError('nobody there');
    const { out, status: ended } = await watched([status, status, away, away, changed], false);
    expect(out.split('\n').map((line) => line.split(' ').slice(1, 3).join(' '))).to.deep.equal([
      'healthy epoch=12', 'UNREACHABLE nobody', 'healthy epoch=13', '',
    ]); // prettier-ignore
    expect(ended).to.equal(0);
  });

  it('does not take the passing of time for a change', async () => {
    const at = (uptimeMs: number) => ({ ...status, coordination: { pid: 1, uptimeMs } });
    const { out } = await watched([at(1), at(500), at(1_000)], false, '--json');
    expect(out.trim().split('\n')).to.have.length(1);
  });

  it('draws over itself on a terminal, never more lines than it has, and leaves the last page', async () => {
    const { out } = await watched([status, status], true);
    const draws = out.split('\x1b[H').slice(1);
    expect(draws).to.have.length(2);
    for (const draw of draws) expect(draw.split('\n').length).to.be.at.least(4);
    expect(draws[0]?.split('\n')).to.have.length(4);
    expect(out).not.to.contain('\x1b[2J');
    expect(out.split('\x1b[?1049l')[1]).to.match(/^healthy/);
  });
});

describe('import', () => {
  const load = async (content: string, cluster = mapCluster(), ...options: readonly string[]) => {
    const world = Object.assign(stringWorld(cluster), { wallMs: () => 2_000_000_000_000 });
    world.files.set('f', content);
    return { ...(await told(world, 'import', 'f', ...options)), table: cluster.table };
  };
  const line = (key: string, value: string): string => `${JSON.stringify({ key, value })}\n`;

  it('puts every line, the last one of a key last', async () => {
    const { status: ended, err, table } = await load(line('a', '1') + line('b', '2') + line('a', '3'));
    expect([ended, err]).to.deep.equal([0, ['3 stored']]);
    expect([...table].map(([key, value]) => `${key}=${value.toString()}`)).to.deep.equal(['a=3', 'b=2']);
  });

  it('sends no second write of a key while the first is under way, and not too many at a time', async () => {
    let open = 0;
    let most = 0;
    const cluster = mapCluster({
      command: async () => {
        open += 1;
        most = Math.max(most, open);
        await new Promise((resolve) => setImmediate(resolve));
        open -= 1;
        return undefined;
      },
    });
    await load(line('a', '1').repeat(5), cluster);
    expect(most).to.equal(1);
    const long = 'v'.repeat(1_025);
    await load(Array.from({ length: 600 }, (_, index) => line(`k${index}`, long)).join(''), cluster);
    expect(most).to.equal(512);
  });

  it('stops at the first line that cannot be read, and says what was done', async () => {
    const { status: ended, err, table } = await load(`${line('a', '1')}rubbish\n${line('b', '2')}`);
    expect(ended).to.equal(1);
    expect(err).to.deep.equal(['1 stored', 'stopped: line 2 is not JSON; nothing after it was stored']);
    expect([...table.keys()]).to.deep.equal(['a']);
  });

  it('reads an array with an object on each line', async () => {
    const { err, table } = await load('[\n{"key":"a","value":"1"},\n{"key":"b","value":"2"}\n]\n');
    expect([err, [...table.keys()]]).to.deep.equal([['2 stored'], ['a', 'b']]);
  });

  for (const [content, stored, why] of [
    ['[A,{"key":"b"},A]', 1, 'record 2 (line 1) has no valid "value"'],
    ['[\r\n A,\r\n 7\r\n]', 1, 'record 2 (line 3) is not a JSON object'],
    ['[\nA\nA]', 1, 'record 2 (line 3) has no comma before it'],
    ['[A,\n{"key":"b,\n"value":"2"}]', 1, 'record 2 (line 2) has a string that does not end on its line'],
    ['[A,\n{"key":\n', 1, 'record 2 (line 2) does not end: the file is cut short'],
    ['[A,\nA', 2, 'line 2 ends the file, but the array lacks its "]"'],
    ['[\0{\0', 0, 'record 1 (line 1) has zero bytes, as in UTF-16'],
  ] as const)
    it(`names the place and the cause in ${JSON.stringify(content)}`, async () => {
      const { status: ended, err } = await load(content.replaceAll('A', '{"key":"a","value":"1"}'));
      expect([ended, err[0]]).to.deep.equal([1, `${stored} stored`]);
      expect(err[1]).to.include(`stopped: ${why}`);
    });

  it('stops at bytes that are not UTF-8, and changes none', async () => {
    const cluster = mapCluster();
    const content = Buffer.from(`${line('a', '1')}${line('M\xfcller', '2')}`, 'latin1');
    const world = stringWorld(cluster, {
      openSource: () => Promise.resolve({ chunks: Readable.from([content]), bytes: content.length }),
    });
    const { status: ended, err } = await told(world, 'import', 'f');
    expect([ended, err[1]]).to.deep.equal([
      1,
      'stopped: line 2 has bytes that are not UTF-8: save the file as UTF-8; nothing after it was stored',
    ]);
    expect([...cluster.table.keys()]).to.deep.equal(['a']);
  });

  it('stops at the first write that is not taken', async () => {
    const cluster = mapCluster({
      command: ([, key]) =>
        key?.toString() === 'b'
          ? Promise.reject(new RefusedError('NOSPACE', 'full'))
          : Promise.resolve(undefined),
    });
    const { status: ended, err } = await load(line('a', '1') + line('b', '2'), cluster);
    expect(ended).to.equal(1);
    expect(err).to.deep.equal(['1 stored', 'stopped: line 2 was not acknowledged', 'NOSPACE full']);
  });

  it('stores a collection in one write', async () => {
    const asked: string[] = [];
    const cluster = mapCluster({
      command: ([arg, key, expiry, payload, ...options]) => {
        const { value = Buffer.of() } = valueIn(payload as Buffer, 1_000) ?? {};
        asked.push([arg, key, expiry, ...options, ...(decodeCollection(value)?.texts ?? [])].join(' '));
        return Promise.resolve(undefined);
      },
    });
    const { err } = await load(
      '{"key":"user:7","type":"hash","value":["name","Ada"],"encoding":"utf8","expiresAt":2000000000001}\n',
      cluster,
    );
    expect([err, asked]).to.deep.equal([
      ['1 stored'],
      ['RESTORE user:7 2000000000001 ABSTTL REPLACE name Ada'],
    ]);
  });

  it('stores a collection in parts if it is too large for one write', async () => {
    const asked: string[] = [];
    const cluster = mapCluster({
      command: ([arg = '', , ...rest]) => {
        asked.push(`${String(arg)} ${rest.length}`);
        return Promise.resolve(arg === 'LLEN' ? 140_000 : 1);
      },
    });
    const value = Array.from({ length: 140_000 }, (_, index) => `${index}`);
    const content = `${JSON.stringify({ key: 'jobs', type: 'list', value })}\n`;
    const { err } = await load(content, cluster);
    expect(err).to.deep.equal(['1 stored']);
    expect([asked[0], asked[1], asked.at(-1)]).to.deep.equal(['RPUSH 4096', 'PEXPIRE 1', 'RENAME 1']);
  });

  it('leaves out what has expired, and hands on when the rest will', async () => {
    const asked: string[] = [];
    const cluster = mapCluster({
      command: (args) => {
        asked.push(args.join(' '));
        return Promise.resolve(undefined);
      },
    });
    const content =
      '{"key":"a","value":"1","expiresAt":1999999999999}\n{"key":"b","value":"2","expiresAt":2000000000001}\n';
    const { out } = await load(content, cluster, '--json');
    expect(JSON.parse(out)).to.deep.equal({ stored: 1, expired: 1, failed: 0, lines: 2 });
    expect(asked).to.deep.equal(['SET b 2 PXAT 2000000000001']);
  });
});

describe('export, by a user who may only scan', () => {
  const ring = () => Promise.reject(new RefusedError('NOPERM', 'no permissions'));

  it('writes what import reads', async () => {
    const cluster = mapCluster({ ring });
    await cluster.put('a', 'ochre');
    await cluster.put(Buffer.from([0xff]), Buffer.from([0, 0xfe]));
    const world = stringWorld(cluster);
    expect(await told(world, 'export', 'f', '--without-snapshots')).to.deep.equal({
      status: 0,
      out: '',
      err: ['2 exported'],
    });

    const other = mapCluster();
    const there = stringWorld(other);
    there.files.set('f', world.files.get('f') ?? '');
    expect((await told(there, 'import', 'f')).status).to.equal(0);
    expect(other.table).to.deep.equal(cluster.table);
  });

  it('has the functions, which import loads, and it stops at those that are refused', async () => {
    const texts = ['#!lua name=one\n-- "é"', '#!lua name=two\n-- \xff'];
    const cluster = mapCluster({
      ring,
      command: ([name]) => Promise.resolve(name === 'FUNCTION' ? dumpOf(texts) : undefined),
    });
    await cluster.put('a', 'ochre');
    const world = stringWorld(cluster);
    expect(await told(world, 'export', 'f', '--without-snapshots')).to.deep.equal({
      status: 0,
      out: '',
      err: ['1 exported'],
    });

    const asked: string[] = [];
    const other = mapCluster({
      command: (args) => {
        asked.push(args.map((arg) => Buffer.from(arg).toString('latin1')).join(' '));
        return asked.length === 2
          ? Promise.reject(new RefusedError('ERR', 'no'))
          : Promise.resolve(undefined);
      },
    });
    const there = stringWorld(other);
    there.files.set('f', world.files.get('f') ?? '');
    const { status, err } = await told(there, 'import', 'f');
    expect(asked).to.deep.equal(texts.map((text) => `FUNCTION LOAD REPLACE ${text}`));
    expect([status, err.at(-1)]).to.deep.equal([
      1,
      'stopped: line 3 has functions that were answered with "no"; nothing after it was stored',
    ]);
  });

  it('fails without the search indexes, unless an option leaves them out', async () => {
    const command = ([name]) =>
      name === 'FT._CATALOG' ? Promise.reject(new RefusedError('NOPERM', 'no')) : Promise.resolve(undefined);
    const exported = (...options: readonly string[]) =>
      told(stringWorld(mapCluster({ ring, command })), 'export', 'f', '--without-snapshots', ...options);
    const { status, err } = await exported();
    expect([status, err.at(-1)].join()).to.match(/^1,the export is without search indexes/);
    expect(await exported('--without-indexes')).to.deep.equal({ status: 0, out: '', err: ['0 exported'] });
  });

  it('leaves no file behind when the cluster refuses half way', async () => {
    const cluster = mapCluster({
      ring,
      scan: () => Promise.reject(new RefusedError('CLUSTERDOWN', 'a partition is lost')),
    });
    const world = stringWorld(cluster);
    expect(await told(world, 'export', 'f')).to.include({ status: 1 });
    expect([...world.files.keys()]).to.deep.equal([]);
  });

  it('goes on from cursor to cursor', async () => {
    const asked: string[] = [];
    const page = (key: string, cursor: string) => ({
      cursor,
      records: [{ key: Buffer.from(key), value: Buffer.from('v'), expiresAtMs: 5 }],
    });
    const pages: Record<string, ReturnType<typeof page>> = { '0': page('a', 'x7'), x7: page('b', '0') };
    const cluster = mapCluster({
      ring,
      scan: (cursor) => {
        asked.push(cursor);
        return Promise.resolve(pages[cursor] ?? page('never', '0'));
      },
    });
    const world = stringWorld(cluster);
    await told(world, 'export', 'f', '--json');
    expect(asked).to.deep.equal(['0', 'x7']);
    expect(world.files.get('f')?.split('\n')[2]).to.equal(
      '{"key":"b","value":"v","encoding":"utf8","expiresAt":5}',
    );
  });
});
