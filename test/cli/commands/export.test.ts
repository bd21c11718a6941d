import { expect } from 'chai';

import { RefusedError } from '../../../src/client/errors.ts';
import { encodeCollection } from '../../../src/redis/datatypes/collection.ts';
import { ExportOutput } from '../../../src/transfer/files/export-output.ts';
import { partText } from '../../../src/transfer/files/ndjson.ts';
import { mapCluster, stringWorld, told } from '../string-world.ts';
import { Slaves, worldOf } from './backup-world.ts';

const partOf = (texts: readonly (string | Buffer)[], goesOn?: true, scores: readonly number[] = []) => ({
  key: Buffer.from('large'),
  value: encodeCollection({
    type: 'hash',
    isOutgrown: true,
    texts: texts.map((one) => Buffer.from(one)),
    scores,
  }),
  isCollection: true,
  expiresAtMs: undefined,
  goesOn,
});

async function linesOf(parts: readonly ReturnType<typeof partOf>[]): Promise<readonly object[]> {
  const written: Buffer[] = [];
  const write = (bytes: Buffer) => Promise.resolve(void written.push(bytes));
  const output = new ExportOutput({ write }, () => Promise.resolve());
  for (const part of parts) await output.add([part]);
  return written.map((line) => JSON.parse(line.toString()));
}

describe('export, from snapshots', () => {
  it('begins again if the snapshot of the only partition ends meanwhile', async () => {
    const slaves = new Slaves();
    slaves.owners = [0];
    const names = ['{a}1', '{a}2', '{a}3', '{a}4'];
    const values = ['old', 'new'];
    slaves.onOpen = () => {
      const value = values.shift();
      for (const name of names) slaves.put(name, value);
    };
    slaves.goneOnceAfter = '{a}2';
    const { world, files } = worldOf(slaves);
    expect(await told(world, 'export', 'f')).to.include({ status: 0 });
    const lines = files.get('f private').toString().trim().split('\n');
    expect(lines.map((line) => JSON.parse(line))).to.deep.equal([
      { export: 'begin', redisVersion: '7.4' },
      ...names.map((key) => ({ key, value: 'new', encoding: 'utf8' })),
      { export: 'end', lines: 4 },
    ]);
  });

  for (const [whose, owners] of Object.entries({ 'a ring': [0, 1, 0, 1], 'one Redis': [0] }))
    it(`fails in a pipe, without its last line, if a snapshot of ${whose} ends meanwhile`, async () => {
      const slaves = new Slaves();
      slaves.owners = owners;
      for (const name of ['{a}1', '{a}2']) slaves.put(name, 'v');
      slaves.goneOnceAfter = '{a}1';
      const { world, piped } = worldOf(slaves);
      expect(await told(world, 'export', 'pipe')).to.include({ status: 1 });
      expect(piped.join()).to.include('{a}1').and.not.include('"end"');
    });

  it('goes on by scan if a slave refuses a page, and ends with status 4', async () => {
    const slaves = new Slaves();
    slaves.put('a', 'v');
    await slaves.cluster.put('a', 'v');
    slaves.onOpen = () => {
      throw new RefusedError('ERR', 'a slave has too little free disk space for a backup');
    };
    const { command } = slaves.cluster;
    slaves.cluster.command = (args) =>
      args[2] === 'OPEN' || args[0] === 'FUNCTION' ? command(args) : Promise.resolve(undefined);
    expect(await told(worldOf(slaves).world, 'export', 'f')).to.deep.include({
      status: 4,
      err: [
        '1 exported',
        'the export got no snapshots, so it may have only a part of a transaction: a slave has too little free disk space for a backup; --without-snapshots accepts that',
      ],
    });
  });

  it('joins the parts of a value, of which only some have fields that expire', async () => {
    const [line] = await linesOf([partOf(['a', '1'], true), partOf(['b', '2'], undefined, [77])]);
    expect(line).to.deep.include({ value: ['a', '1', 'b', '2'], fieldsExpireAt: [null, 77] });
  });

  it('gives each part a line above 32 MiB', async () => {
    const parts = ['a', 'b', 'c'].map((field) => partOf([field, Buffer.alloc(11 << 20)], true));
    const lines = await linesOf([...parts, partOf(['d', '4'])]);
    expect(lines.map(({ part, goesOn, value }) => [part, goesOn, value]).join(' ')).to.equal(
      '0,true, 1,true, 2,true, 3,,',
    );
  });
});

describe('import of an export', () => {
  const [begin, end] = ['{"export":"begin"}', '{"export":"end","lines":2}'];
  const [a, b] = ['a', 'b'].map((key) => JSON.stringify({ key, value: 'v' }));
  for (const [what, lines, outcome] of [
    ['that is whole', [begin, a, b, end], /^0,2 stored$/],
    ['that announces no last line', [a], /^0,1 stored$/],
    ['that is sorted', [begin, end, a, b], /^0,2 stored$/],
    ['that is joined with others', [a, begin, a, b, end, begin, a, b, end, b], /^0,6 stored$/],
    ['that is empty', [], /^1,0 stored,the input is empty/],
    ['without its last line', [begin, a, b], /^1,2 stored,the export is cut short/],
    ['that is cut short before another', [begin, a, begin, a, b, end], /^1,3 stored,the export is cut short/],
    ['without a line in the middle', [begin, b, end], /^1,1 stored,the export has only 1 of its 2 lines/],
    ['without its first lines', [b, end], /^1,1 stored,the export has only 1 of its 2 lines/],
  ] as const)
    it(`${what} gives ${outcome.source}`, async () => {
      const world = stringWorld(mapCluster());
      world.files.set('f', lines.join('\n'));
      const { status, err } = await told(world, 'import', 'f');
      expect([status, ...err].join()).to.match(outcome);
    });
});

describe('import of a record with an unknown field', () => {
  const records = [
    { key: 'a', value: 'v' },
    { key: 'code', value: '4711', ttl: 600 },
  ];
  for (const [form, text] of Object.entries({
    lines: records.map((record) => JSON.stringify(record)).join('\n'),
    'an array': JSON.stringify(records),
    'indented objects': records.map((record) => JSON.stringify(record, undefined, 2)).join('\n'),
  }))
    it(`stops in ${form}, unless the field is skipped`, async () => {
      const outcomeOf = async (...options: readonly string[]): Promise<string> => {
        const world = stringWorld(mapCluster());
        world.files.set('f', text);
        const { status, err } = await told(world, 'import', ...options, 'f');
        return [status, ...err].join();
      };
      expect(await outcomeOf()).to.match(/^1,1 stored,stopped: .* has the unknown field "ttl"/);
      expect(await outcomeOf('--skip-field', 'ttl')).to.equal('0,2 stored');
    });
});

describe('import of a value in several lines', () => {
  const [first, second] = [0, 1].map((index) => partText(partOf([`${index}`, 'v'], true), index));
  for (const [what, lines, complaint] of [
    ['the file ends in it', [first, second], 'the value of line 1 lacks its last parts'],
    ['a line is missing', [second], 'line 1 has part 1 of a value'],
    ['a part is cut short', [first.replace(/.{4}","goesOn/, '","goesOn')], 'line 1 has no valid'],
  ] as const)
    it(`fails if ${what}`, async () => {
      const world = stringWorld(mapCluster());
      world.files.set('f', lines.join('\n'));
      const { status, err } = await told(world, 'import', 'f');
      expect([status, err.at(-1)].join())
        .to.match(/^1,/)
        .and.include(complaint);
    });
});
