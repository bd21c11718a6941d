/** Libraries of functions. `functions.json` has what Redis 7.0 answers to FUNCTION LOAD, with LIST behind it, and to FCALL, in the words of Valkey 9.1. */
import { expect } from 'chai';

import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { WriteSet } from '../../../../src/redis/keyspace/write-set.ts';
import { nowhere } from '../../../../src/redis/commands/empty-view.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import {
  changedLibraries,
  type Libraries,
  type LibrariesChange,
  librariesFrom,
  noLibraries,
} from '../../../../src/redis/frontend/scripting/libraries.ts';
import { dumpOf, textsIn } from '../../../../src/redis/frontend/scripting/library-dump.ts';
import { listOf } from '../../../../src/redis/frontend/session/functions.ts';
import { interpreter } from '../../../support/fakes/dispatcher-options.ts';
import replies from './functions.json' with { type: 'json' };

const wireOf = (reply: Reply): string => encodeReply(reply, 2).toString('latin1');

/** The text of a library whose functions return nothing. */
const textOf = (library: string, ...functions: readonly string[]): string =>
  [
    `#!lua name=${library}`,
    ...functions.map((name) => `redis.register_function('${name}', function() end)`),
  ].join('\n');

const load = (text: string, isReplacing = false): LibrariesChange => ({ kind: 'load', text, isReplacing });

function after(...changes: readonly LibrariesChange[]): Libraries {
  let libraries = noLibraries;
  for (const change of changes) {
    const next = changedLibraries(libraries, change);
    if (next instanceof Failure) throw new Error(next.text);
    libraries = next;
  }
  return libraries;
}

/** The libraries with their functions after this change, or why it is refused. */
function told(libraries: Libraries, change: LibrariesChange): string {
  const changed = changedLibraries(libraries, change);
  if (changed instanceof Failure) return changed.text;
  return Array.from(changed.all.values(), ({ name, functions }) =>
    [name, ...functions.map((one) => one.name)].join(' '),
  ).join(', ');
}

describe('a library of functions', () => {
  it(`is loaded or refused as by a real Redis, for ${Object.keys(replies.loads).length} texts`, () => {
    const answer = (text: string): string => {
      const loaded = changedLibraries(noLibraries, load(text));
      if (loaded instanceof Failure) return wireOf(loaded);
      const [name = ''] = loaded.all.keys();
      return wireOf(Buffer.from(name)) + wireOf(listOf(loaded, []));
    };
    for (const [text, expected] of Object.entries(replies.loads))
      expect(answer(text), text).to.equal(expected);
  });

  it('has functions that answer as in a real Redis, and keeps its variables', () => {
    const { library } = replies;
    const scripts = interpreter();
    scripts.libraries = after(load(library));
    const readView = { ...nowhere(stamp(0)), scripts: scripts.within(1) };
    for (const [argv, reply] of replies.calls as readonly [readonly string[], string][]) {
      const args = argv.map((arg) => Buffer.from(arg));
      expect(wireOf(new WriteSet(readView).script(args)), argv.join(' ')).to.equal(reply);
    }
  });

  it('is replaced only on request, and never takes a function of another one', () => {
    const two = after(load(textOf('a', 'f', 'g')), load(textOf('b', 'h')));
    expect(told(two, load(textOf('a', 'x')))).to.equal("ERR Library 'a' already exists");
    expect(told(two, load(textOf('a', 'x'), true))).to.equal('b h, a x');
    expect(told(two, load(textOf('a', 'H'), true))).to.equal('ERR Function H already exists');
    expect(told(two, { kind: 'delete', name: 'a' })).to.equal('b h');
    expect(told(two, { kind: 'delete', name: 'A' })).to.equal('ERR Library not found');
    expect(told(two, { kind: 'flush' })).to.equal('');
  });

  it('that is loaded again changes nothing, and what is empty stays as it is', () => {
    const one = after(load(textOf('a', 'f')));
    expect(changedLibraries(one, load(textOf('a', 'f'), true))).to.equal(one);
    expect(changedLibraries(noLibraries, { kind: 'flush' })).to.equal(noLibraries);
  });

  it('is refused if all together would be too much', () => {
    const many = (name: string): LibrariesChange =>
      load(
        `#!lua name=${name}\nfor i = 1, 10000 do redis.register_function('${name}_' .. i, function() end) end`,
      );
    const full = after(...Array.from({ length: 10 }, (_, place) => many(`a${place}`)));
    const refusal = 'ERR all libraries together can have at most';
    expect(told(full, load(textOf('b', 'g')))).to.equal(`${refusal} 100000 functions`);
    const thousand = after(
      ...Array.from({ length: 1_000 }, (_, place) => load(textOf(`a${place}`, `f${place}`))),
    );
    expect(told(thousand, load(textOf('b', 'g')))).to.equal('ERR there can be at most 1000 libraries');
    const long = `\n--${'x'.repeat(5_000_000)}`;
    const one = after(load(textOf('a', 'f') + long));
    expect(told(one, load(textOf('b', 'g') + long))).to.equal(`${refusal} 8388608 bytes`);
  });

  it('is restored beside the others, instead of them, or over them', () => {
    const there = after(load(textOf('a', 'f')), load(textOf('b', 'g')));
    const restore = (policy: 'append' | 'replace' | 'flush', ...texts: readonly string[]): string =>
      told(there, { kind: 'restore', texts, policy });
    expect(restore('append', textOf('c', 'h'))).to.equal('a f, b g, c h');
    expect(restore('append', textOf('a', 'h'))).to.equal('ERR Library a already exists');
    expect(restore('replace', textOf('a', 'h'))).to.equal('b g, a h');
    expect(restore('replace', textOf('a', 'g'))).to.equal('ERR Function g already exists');
    expect(restore('flush', textOf('a', 'g'))).to.equal('a g');
    expect(restore('flush', 'x')).to.equal('ERR Missing library metadata');
  });

  it('goes to other servers as its text, and stays as it is there until that changes', () => {
    const first = after(load(textOf('a', 'f')), load(textOf('b', 'g')));
    const heard = librariesFrom(first.texts);
    const later = librariesFrom([textOf('a', 'f'), textOf('b', 'h')], heard);
    expect(later.all.get('a')).to.equal(heard.all.get('a'));
    expect([later.functionNamed('g'), later.functionNamed('H')?.name]).to.deep.equal([undefined, 'h']);
  });

  it('whose text only a later version understands is kept, without functions', () => {
    const text = '#!lua name=late\nredis.from_the_future()';
    const heard = librariesFrom([text, textOf('a', 'f')]);
    expect([heard.texts, heard.functionCount]).to.deep.equal([[text, textOf('a', 'f')], 1]);
  });
});

describe('a dump of libraries', () => {
  it('is read as it was written, whatever bytes are in it', () => {
    const texts = [textOf('a', 'f'), '', `\0\r\n\xff${'x'.repeat(70_000)}`];
    expect(textsIn(dumpOf(texts))).to.deep.equal(texts);
    expect(textsIn(dumpOf([]))).to.deep.equal([]);
  });

  it('of a real Redis can be read', () => {
    expect(textsIn(Buffer.from(replies.dump, 'latin1'))).to.deep.equal([replies.dumped]);
  });

  it('that is damaged, or of something else, is refused', () => {
    const dump = dumpOf(['x']);
    const refusal = new Failure('ERR DUMP payload version or checksum are wrong');
    for (const length of [0, 9, dump.length - 1])
      expect(textsIn(dump.subarray(0, length)), `${length}`).to.deep.equal(refusal);
    for (let place = 0; place < dump.length; place += 1) {
      const changed = Buffer.from(dump);
      changed[place] = (changed[place] ?? 0) ^ 1;
      expect(textsIn(changed), `${place}`).to.deep.equal(refusal);
    }
  });
});
