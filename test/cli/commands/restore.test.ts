import { expect } from 'chai';

import { RefusedError, UncertainError } from '../../../src/client/errors.ts';
import { decodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { valueIn } from '../../../src/redis/dumps/payload.ts';
import { OK } from '../../../src/common/reply.ts';
import { dumpOf as libraryDumpOf, textsIn } from '../../../src/redis/frontend/scripting/library-dump.ts';
import { dumpOf, sealed } from '../../redis/rdb/dump-bytes.ts';
import { mapCluster } from '../string-world.ts';
import { instant, cluster, restored } from './restore-world.ts';

const two = dumpOf(0, 'a', '1', 0, 'b', '2');

/** DBSIZE of an empty cluster with one database. */
const emptySize = ({ database = 0 }: { readonly database?: number } = {}): Promise<number> =>
  database === 0 ? Promise.resolve(0) : Promise.reject(new RefusedError('ERR', 'DB index is out of range'));

describe('restore', () => {
  it('stores every string with its expiry, and leaves out what has expired', async () => {
    const there = cluster();
    const dump = dumpOf(
      252,
      instant(1_000_001),
      0,
      'a',
      '1',
      0,
      'b',
      '2',
      252,
      instant(999_999),
      0,
      'c',
      '3',
    );
    const { status, err } = await restored(dump, there);
    expect([status, err]).to.deep.equal([0, ['restored 2 keys; 0 refused; 1 had expired']]);
    expect(there.asked).to.deep.equal(['SET a 1 PXAT 1000001', 'SET b 2']);
  });

  it('writes nothing into a cluster with keys, unless it is told how', async () => {
    const refused = await restored(two, cluster({ b: 'x' }));
    expect([refused.status, refused.text]).to.deep.equal([1, 'b=x']);
    expect(refused.err.join()).to.match(/^the cluster is not empty: --merge keep .*; nothing was restored$/);

    const counted = await restored(Buffer.of(), mapCluster({ command: () => Promise.resolve(1) }));
    expect(counted.err).to.deep.equal(refused.err);

    const kept = await restored(two, cluster({ b: 'x' }), ['--merge', 'keep']);
    expect([kept.text, kept.err]).to.deep.equal([
      'b=x a=1',
      ['restored 1 key; 0 refused; 1 kept as they were'],
    ]);

    const replaced = await restored(two, cluster({ b: 'x' }), ['--merge', 'replace', '--json']);
    expect([replaced.text, JSON.parse(replaced.out)]).to.deep.equal([
      'b=2 a=1',
      { restored: 2, refused: 0, kept: 0, expired: 0, leftOut: 0, libraries: 0 },
    ]);
  });

  it('takes only the keys that match a pattern, whatever the others are', async () => {
    const inUtf8 = Buffer.from('user:ä').toString('latin1');
    const dump = dumpOf(0, inUtf8, '1', 0, 'user', '2', 15, 'jobs', 0, 0, 0, 0, 0, 0, 'user:b', '3');
    const { status, err, text } = await restored(dump, cluster(), ['--match', 'user:*']);
    expect([status, text, err]).to.deep.equal([0, 'user:ä=1 user:b=3', ['restored 2 keys; 0 refused']]);
    const one = await restored(dump, cluster(), ['--match', 'user:ä']);
    expect(one.text).to.equal('user:ä=1');
  });

  it('fails if no key matches the pattern, also as a check', async () => {
    for (const option of [['--merge', 'keep'], ['--check']]) {
      const { status, err } = await restored(dumpOf(0, 'invoices', '1'), cluster(), [
        '--match',
        'invoice',
        ...option,
      ]);
      expect([status, err.at(-1)]).to.deep.equal([1, 'f has no key that matches "invoice"']);
    }
  });

  it('takes a dump without a checksum, of which a check cannot say that it is whole', async () => {
    const dump = Buffer.concat([two.subarray(0, -8), Buffer.alloc(8)]);
    const ends = [await restored(dump), await restored(dump, cluster(), ['--check'])];
    expect(ends.map(({ status }) => status)).to.deep.equal([0, 4]);
    for (const { err } of ends) expect(err).to.include('f has no checksum, so not all damage would show');
  });

  it('adds the users that are only in the backup, after the keys, if it is told to', async () => {
    const open = [Buffer.from('user default on nopass ~* &* +@all')];
    const lines = '\0user default on nopass ~* &* +@all\nuser app on #22 ~app:* -@all +get';
    const dump = dumpOf(250, 'piazza-users', lines, 0, 'a', '1');
    const asked: string[] = [];
    const there = mapCluster({
      command: (args, options) => {
        asked.push(args.join(' '));
        if (args[0] === 'DBSIZE') return emptySize(options);
        return Promise.resolve(args[1] === 'LIST' ? open : OK);
      },
    });
    const { status, err } = await restored(dump, there, ['--users']);
    expect([status, err]).to.deep.equal([
      0,
      ['restored 1 key; 0 refused', 'added 1 user; 1 kept as they were'],
    ]);
    const setUser = 'ACL SETUSER app on #22 ~app:* -@all +get';
    expect(asked).to.deep.equal(['PIAZZA KEYSPACE', 'DBSIZE', 'DBSIZE', 'SET a 1', 'ACL LIST', setUser]);

    asked.length = 0;
    await restored(dump, there);
    expect(asked).to.deep.equal(['PIAZZA KEYSPACE', 'DBSIZE', 'DBSIZE', 'SET a 1']);

    const refusing = mapCluster({
      command: ([name, arg], options) =>
        name === 'DBSIZE'
          ? emptySize(options)
          : arg === 'SETUSER'
            ? Promise.reject(new RefusedError('NOPERM', 'may not'))
            : Promise.resolve(arg === 'LIST' ? open : OK),
    });
    const refused = await restored(dump, refusing, ['--users']);
    expect([refused.status, refused.err.slice(1)]).to.deep.equal([
      1,
      ['stopped at user app: run it again with --merge keep to add the rest', 'NOPERM may not'],
    ]);

    const without = await restored(two, cluster(), ['--users']);
    expect([without.status, without.text, without.err]).to.deep.equal([
      1,
      '',
      ['f has no users, so --users is of no use; nothing was restored'],
    ]);
  });

  it('checks a dump without a cluster, and writes nothing', async () => {
    const nowhere = mapCluster({ command: () => Promise.reject(new RefusedError('ERR', 'asked')) });
    const whole = await restored(two, nowhere, ['--check']);
    expect([whole.status, whole.err]).to.deep.equal([0, ['f is whole: 2 keys can be restored']]);
    const counted = await restored(two, nowhere, ['--check', '--json']);
    expect(JSON.parse(counted.out)).to.deep.equal({ keys: 2, libraries: 0 });
    const cut = await restored(two.subarray(0, 15), nowhere, ['--check']);
    expect([cut.status, cut.err]).to.deep.equal([
      1,
      ['f is cut off or damaged: it ends in the middle, after 15 bytes'],
    ]);
    expect(nowhere.table.size).to.equal(0);
  });

  it('takes no option that can mean two things', async () => {
    for (const options of [
      ['--match', 'a', '--match', 'b'],
      ['--merge', 'both'],
      ['--merge', 'keep', '--merge', 'replace'],
    ])
      expect(await restored(two, cluster({ b: 'x' }), options)).to.include({ status: 2, text: 'b=x' });
  });

  it('counts and names what cannot be stored, and leaves it out if it may', async () => {
    const dump = dumpOf(
      0,
      'a',
      '1',
      1,
      'jobs',
      1,
      'x',
      245,
      '#!lua name=lib\nx',
      254,
      0x80,
      0,
      0,
      0x40,
      0,
      0,
      'k'.repeat(70),
      '1',
      0,
      'far',
      '2',
      0,
      'further',
      '3',
    );
    const { status, err, text } = await restored(dump);
    expect([status, text, err]).to.deep.equal([
      1,
      '',
      [
        'f has 1 function library that cannot be loaded, 3 keys of missing databases: ' +
          `"lib" (Error compiling function: user_function:2: '=' expected near '<eof>'), "${'k'.repeat(60)}"…, "far", "further"` +
          '; --partly leaves all that out; nothing was restored',
      ],
    ]);
    const partly = await restored(dump, cluster(), ['--partly']);
    expect([partly.status, partly.err.at(-1)]).to.deep.equal([0, 'restored 2 keys; 0 refused; 4 left out']);
    expect(partly.err[0]).to.match(/^left out: 1 function library .*: "lib" .*"further"$/);
    const strings = await restored(dump, cluster(), ['--strings-only']);
    expect([strings.status, strings.text, strings.err.at(-1)]).to.deep.equal([
      0,
      'a=1',
      'restored 1 key; 0 refused; 5 left out',
    ]);
  });

  it('names a key that is too long, and takes the rest if it may', async () => {
    const dump = dumpOf(0, 'k'.repeat(65_537), '2', 0, 'a', '1');
    expect((await restored(dump)).err.join()).to.contain('f has 1 key of more than 64 KiB: "kkk');
    const { status, err, text } = await restored(dump, cluster(), ['--partly']);
    expect([status, text, err.at(-1)]).to.deep.equal([0, 'a=1', 'restored 1 key; 0 refused; 1 left out']);
  });

  it('says that a dump has no checksum, and takes it', async () => {
    const { status, err, text } = await restored(Buffer.concat([two.subarray(0, -8), Buffer.alloc(8)]));
    expect([status, text, err[0]]).to.deep.equal([
      0,
      'a=1 b=2',
      'f has no checksum, so not all damage would show',
    ]);
  });

  it('takes the base of an append-only directory only with --partly, and says what it is', async () => {
    const dump = dumpOf(250, 'aof-base', 0xc0, 1, 0, 'a', '1');
    const [whole, partly] = [await restored(dump), await restored(dump, cluster(), ['--partly'])];
    expect([whole.status, whole.text, partly.status, partly.text]).to.deep.equal([1, '', 0, 'a=1']);
    for (const { err } of [whole, partly]) expect(err[0]).to.match(/^f is only the base .*redis-cli --rdb/);
  });

  it('fails if keys lose the protection of BLESS, unless it has --partly', async () => {
    const dump = sealed(Buffer.from('REDIS0016'), 241, 0, 'a', '1', 255);
    const [whole, partly] = [await restored(dump), await restored(dump, cluster(), ['--partly'])];
    expect([whole.status, whole.text, partly.status]).to.deep.equal([1, 'a=1', 0]);
    for (const { err } of [whole, partly]) expect(err.join()).to.include('f has 1 key that BLESS protects');
  });

  it('takes what comes before an unknown type with --partly, and fails all the same', async () => {
    const dump = sealed(Buffer.from('REDIS0015'), 0, 'a', '1', 40, 'new', 'value', 0, 'b', '2', 255);
    const [whole, partly] = [await restored(dump), await restored(dump, cluster(), ['--partly'])];
    expect([whole.status, whole.text, partly.status, partly.text]).to.deep.equal([1, '', 1, 'a=1']);
    for (const { err } of [whole, partly]) expect(err.at(-1)).to.match(/^f has the key "new" of type 40/);
  });

  describe('of functions', () => {
    const textOf = (name: string, called = name): string =>
      `#!lua name=${name}\nredis.register_function('${called}', function() return 1 end)`;
    const dump = dumpOf(245, textOf('one'), 245, textOf('two'), 0, 'a', '1');

    /** Has these libraries, and says which it is told to load before the keys. */
    function having(...names: readonly string[]) {
      const asked: string[] = [];
      const there = mapCluster({
        command: ([arg = '', about, payload, policy = '']) => {
          if (arg === 'DBSIZE' || arg === 'PIAZZA') return Promise.resolve(arg === 'DBSIZE' ? 0 : []);
          if (about === 'DUMP') return Promise.resolve(libraryDumpOf(names.map((name) => textOf(name))));
          const texts = about === 'RESTORE' ? textsIn(payload as Buffer) : [];
          asked.push([arg, policy, ...(texts as readonly string[])].join(' '));
          return Promise.resolve(OK);
        },
      });
      return { there, asked };
    }

    it('loads them all at once, before the first key', async () => {
      const { there, asked } = having('other');
      const { status, err } = await restored(dump, there);
      expect([status, err]).to.deep.equal([0, ['loaded 2 function libraries', 'restored 1 key; 0 refused']]);
      expect(asked).to.deep.equal([`FUNCTION APPEND ${textOf('one')} ${textOf('two')}`, 'SET ']);
    });

    it('keeps or replaces those that are there, and writes nothing unless it is told which', async () => {
      const refused = having('two');
      const { status, err } = await restored(dump, refused.there);
      expect([status, refused.asked.length]).to.deep.equal([1, 0]);
      expect(err.join()).to.match(
        /^the cluster has a function library two: --merge keep .*; no key was restored/,
      );

      const kept = having('two');
      expect((await restored(dump, kept.there, ['--merge', 'keep'])).err[0]).to.equal(
        'loaded 1 function library; 1 kept as they were',
      );
      expect(kept.asked[0]).to.equal(`FUNCTION APPEND ${textOf('one')}`);

      const replaced = having('two');
      await restored(dump, replaced.there, ['--merge', 'replace']);
      expect(replaced.asked[0]).to.equal(`FUNCTION REPLACE ${textOf('one')} ${textOf('two')}`);
    });

    it('writes no key if the cluster refuses them, and can do without', async () => {
      const { there, asked } = having();
      const { command } = there;
      const refusing = mapCluster({
        command: (args, call) =>
          args[1] === 'RESTORE'
            ? Promise.reject(new RefusedError('ERR', 'Function one already exists'))
            : command(args, call),
      });
      const { status, err } = await restored(dump, refusing);
      expect([status, asked, err]).to.deep.equal([
        1,
        [],
        [
          'the functions were answered with "Function one already exists" (--match \'*\' leaves them out); no key was restored',
        ],
      ]);
      expect((await restored(dump, refusing, ['--match', '*'])).err).to.deep.equal([
        'restored 1 key; 0 refused',
      ]);
    });
  });

  it('stores a collection in one write, which says all of it', async () => {
    const dump = dumpOf(252, instant(1_000_001), 1, 'jobs', 2, 'x', 'y', 4, 'user', 1, 'name', 'Ada');
    const asked: (readonly string[])[] = [];
    const there = (refusal?: Error) =>
      mapCluster({
        command: ([arg = '', key = '', ttl = '', payload = '', ...options]) => {
          if (arg !== 'RESTORE') return Promise.resolve(arg === 'DBSIZE' ? 0 : []);
          const texts =
            decodeCollection(valueIn(payload as Buffer, 1_000)?.value ?? Buffer.of())?.texts ?? [];
          asked.push([arg, key, ttl, ...options, ...texts].map(String));
          return refusal === undefined ? Promise.resolve(OK) : Promise.reject(refusal);
        },
      });
    expect((await restored(dump, there())).err).to.deep.equal(['restored 2 keys; 0 refused']);
    expect(asked).to.deep.equal([
      ['RESTORE', 'jobs', '1000001', 'ABSTTL', 'REPLACE', 'x', 'y'],
      ['RESTORE', 'user', '0', 'ABSTTL', 'REPLACE', 'name', 'Ada'],
    ]);

    asked.length = 0;
    const busy = 'Target key name already exists.';
    const uncertain = `slave-silent the outcome of this write is not known: BUSYKEY ${busy}`;
    for (const refusal of [new RefusedError('BUSYKEY', busy), new UncertainError(uncertain)]) {
      const { status, err } = await restored(dump, there(refusal), ['--merge', 'keep']);
      expect([status, err]).to.deep.equal([0, ['restored 0 keys; 0 refused; 2 kept as they were']]);
    }
    expect(asked[1]).to.deep.equal(['RESTORE', 'user', '0', 'ABSTTL', 'name', 'Ada']);
  });

  it('refuses a key that is too long, also if it takes only strings', async () => {
    const dump = dumpOf(0, 'k'.repeat(65_537), '2', 0, 'a', '1');
    const { status, err, text } = await restored(dump, cluster(), ['--strings-only']);
    expect([status, text]).to.deep.equal([1, '']);
    expect(err.join()).to.match(/^f has 1 key of more than 64 KiB: "k+"…; --partly/);
  });

  it('writes nothing of a damaged dump, and says what is wrong', async () => {
    const damaged = Buffer.from(two);
    damaged[damaged.length - 12] = 0x33;
    const text = Buffer.from(dumpOf(0, 'a\n', '1').toString('latin1').replaceAll('\n', '\r\n'), 'latin1');
    const cases: readonly (readonly [Buffer, string])[] = [
      [damaged, 'f is damaged: its checksum is wrong; nothing was restored'],
      [Buffer.from(''), 'f is empty; nothing was restored'],
      [
        text,
        'f was copied as text, which has changed its bytes: copy it as a binary file; nothing was restored',
      ],
    ];
    for (const [dump, why] of cases) {
      const { status, err, text: stored } = await restored(dump);
      expect([status, err, stored]).to.deep.equal([1, [why], '']);
    }
  });

  it('stops at the first write that is not taken, and says how to go on', async () => {
    const failing = (error: Error) =>
      mapCluster({
        command: ([name, key], options) => {
          if (name === 'DBSIZE') return emptySize(options);
          return key?.toString() === 'b' ? Promise.reject(error) : Promise.resolve(OK);
        },
      });
    const full = await restored(two, failing(new RefusedError('NOSPACE', 'full')));
    expect([full.status, full.err]).to.deep.equal([
      1, ['restored 1 key; 1 refused'].concat(
        'stopped: "b" was not acknowledged; run it again with --merge replace to restore the rest',
        'NOSPACE full',
      ),
    ]); // prettier-ignore
    const open = await restored(two, failing(new UncertainError('no answer')), ['--merge', 'keep']);
    expect([open.status, open.err[0]]).to.deep.equal([4, 'restored 1 key; 0 refused']);
    expect(open.err[1]).to.contain('--merge keep');
  });

  it('says that the file has changed since it was checked', async () => {
    let reads = 0;
    const read = () => inOne((reads += 1) === 1 ? two : two.subarray(0, 15));
    const keepSource = () => Promise.resolve({ bytes: 30, read, close: () => Promise.resolve() });
    const { status, err } = await restored(two, cluster(), [], { keepSource });
    expect([status, err[1]]).to.deep.equal([
      1,
      'stopped: f has changed since it was checked; run it again with --merge replace to restore the rest',
    ]);
  });

  it('writes nothing when it is interrupted during the check', async () => {
    const signal = AbortSignal.abort();
    const { status, err, text } = await restored(two, cluster(), [], { signal });
    expect([status, err, text]).to.deep.equal([1, ['interrupted; nothing was restored'], '']);
  });
});

async function* inOne(bytes: Buffer): AsyncGenerator<Buffer> {
  yield bytes;
}
