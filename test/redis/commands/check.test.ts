/** What is wrong with a command before anybody looks at data. */
import { expect } from 'chai';

import { checkCommand, keysOf, slotOfKeys } from '../../../src/redis/commands/check.ts';
import { commandMetadata } from '../../../src/redis/commands/command-metadata.ts';
import { commands } from '../../../src/redis/commands/registry.ts';
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from '../../../src/common/limits.ts';
import { key, SLOTS } from '../../../src/common/ids.ts';
import { Failure } from '../../../src/common/reply.ts';
import { slotOf } from '../../../src/common/slot.ts';

const args = (...argv: readonly string[]): readonly Buffer[] => argv.map((arg) => Buffer.from(arg));

function verdict(...argv: readonly string[]): string {
  const checked = checkCommand(args(...argv));
  return checked instanceof Failure ? checked.text : checked.spec.name;
}

function keysIn(...argv: readonly string[]): readonly string[] {
  const checked = checkCommand(args(...argv));
  return checked instanceof Failure ? [checked.text] : keysOf(checked.spec, args(...argv));
}

describe('checkCommand', () => {
  it('bounds patterns that are matched with many names, but not values', () => {
    const long = '*'.repeat(1 << 20);
    expect(verdict('KEYS', long.slice(1_000))).to.equal('keys');
    expect(verdict('KEYS', long)).to.equal("LIMIT the arguments of 'keys' may take 1 MiB; nothing was done");
    expect(verdict('CONFIG', 'GET', ...long.slice(-20_000))).to.match(/^LIMIT .*'config\|get'/);
    expect(verdict('SET', 'k', long)).to.equal('set');
  });

  it('refuses a pattern that cannot be matched in linear time, wherever it is one', () => {
    const forms = `KEYS %|SCAN 0 COUNT 5 MATCH %|HSCAN k 0 MATCH %|SSCAN k 0 match %|ZSCAN k 0 MATCH %|PSUBSCRIBE a %|
      PUBSUB CHANNELS %|PUBSUB SHARDCHANNELS %|FUNCTION LIST LIBRARYNAME %|ACL SETUSER u ~%|ACL SETUSER u (&%)`;
    const verdictOf = (form: string, pattern: string): string =>
      verdict(...form.trim().replace('%', pattern).split(' '));
    for (const form of forms.split('|')) {
      expect(verdictOf(form, `*${'?'.repeat(513)}*`), form).to.match(/^LIMIT .* 512 characters/);
      expect(verdictOf(form, '*[ab]c*'.repeat(257)), form).to.match(/^LIMIT .* 512 characters/);
      expect(verdictOf(form, 'a'.repeat((1 << 20) + 1)), form).to.match(/^LIMIT .* 1 MiB/);
      for (const pattern of [`*${'?'.repeat(512)}*`, `*${'a'.repeat(9_000)}*`, `*${'?'.repeat(9_000)}`])
        expect(verdictOf(form, pattern), form).not.to.match(/^LIMIT/);
    }
    for (const form of ['SET k %', 'HSCAN % 0', 'PUNSUBSCRIBE %', 'ACL SETUSER u >%'])
      expect(verdictOf(form, `*${'?'.repeat(513)}*`), form).not.to.match(/^LIMIT/);
  });

  it('knows names and numbers of arguments', () => {
    expect(verdict('gEt', 'a')).to.equal('get');
    expect(verdict('GET')).to.equal("ERR wrong number of arguments for 'get' command");
    expect(verdict('GET', 'a', 'b')).to.equal("ERR wrong number of arguments for 'get' command");
    expect(verdict('SET', 'a')).to.equal("ERR wrong number of arguments for 'set' command");
    expect(verdict('foo', 'a', 'b')).to.equal(
      "ERR unknown command 'foo', with args beginning with: 'a' 'b' ",
    );
    expect(verdict('foo')).to.equal("ERR unknown command 'foo', with args beginning with: ");
  });

  it('knows subcommands', () => {
    expect(verdict('CLIENT', 'getname')).to.equal('client');
    expect(verdict('CLIENT')).to.equal("ERR wrong number of arguments for 'client' command");
    expect(verdict('client', 'ID', 'x')).to.equal("ERR wrong number of arguments for 'client|id' command");
    expect(verdict('client', 'Foo', 'x')).to.equal("ERR unknown subcommand 'Foo'. Try CLIENT HELP.");
    expect(verdict('CLUSTER', 'NONESUCH', 'x')).to.equal(
      "ERR unknown subcommand 'NONESUCH'. Try CLUSTER HELP.",
    );
  });

  it('shows so much of a strange command, on one line', () => {
    const shown = verdict('x'.repeat(200), 'y'.repeat(100), 'z'.repeat(100), 'w');
    expect(shown).to.equal(
      `ERR unknown command '${'x'.repeat(128)}', with args beginning with: '${'y'.repeat(100)}' '${'z'.repeat(25)}' `,
    );
    expect(verdict('a\r\nb', 'c\nd', 'e\0f')).to.equal(
      "ERR unknown command 'a  b', with args beginning with: 'c d' 'e' ",
    );
  });

  it('refuses keys and values beyond their limits, wherever they stand', () => {
    const longest = 'k'.repeat(KEY_BYTES_MAX);
    expect(verdict('MGET', 'a', longest)).to.equal('mget');
    expect(verdict('MGET', 'a', `${longest}k`)).to.match(/^LIMIT .*KiB for a key/);
    expect(verdict('MSET', 'a', `${longest}k`, 'b', '1')).to.equal('mset');
    expect(verdict('MSET', 'a', '1', `${longest}k`, '2')).to.match(/^LIMIT /);
    const huge = checkCommand([...args('SET', 'a'), Buffer.alloc(VALUE_BYTES_MAX + 1)]);
    expect(huge).to.be.instanceOf(Failure);
    // The largest value has a checksum there, and more.
    const restored = checkCommand([...args('RESTORE', 'a', '0'), Buffer.alloc(VALUE_BYTES_MAX + 16)]);
    expect(restored).not.to.be.instanceOf(Failure);
  });
});

describe('keysOf', () => {
  it('finds the keys where the registry says', () => {
    expect(keysIn('GET', 'a')).to.deep.equal(['a']);
    expect(keysIn('DEL', 'a', 'b', 'a')).to.deep.equal(['a', 'b', 'a']);
    expect(keysIn('MSET', 'a', '1', 'b', '2')).to.deep.equal(['a', 'b']);
    expect(keysIn('MSET', 'a', '1', 'b')).to.deep.equal(['a', 'b']);
    expect(keysIn('PING', 'a')).to.deep.equal([]);
    expect(keysIn('RENAME', 'a', 'b')).to.deep.equal(['a', 'b']);
    expect(keysIn('BITOP', 'AND', 'to', 'a', 'b')).to.deep.equal(['to', 'a', 'b']);
    expect(keysIn('OBJECT', 'ENCODING', 'a')).to.deep.equal(['a']);
    expect(keysIn('OBJECT', 'HELP')).to.deep.equal([]);
    expect(keysIn('SPUBLISH', 'channel', 'a')).to.deep.equal([]);
  });

  // Redis says where; most of these commands are not here yet.
  const table: Readonly<Record<string, string>> = {
    'BLPOP a b 0': 'a b',
    'HSET a f 1': 'a',
    'SINTERSTORE to a b': 'to a b',
    'ZUNION 2 a b WEIGHTS 1 2': 'a b',
    'ZUNIONSTORE to 2 a b': 'to a b',
    'BLMPOP 0 2 a b LEFT': 'a b',
    'EVAL script 2 a b c': 'a b',
    'EVAL script 0 a': '',
    'FCALL f 1 a': 'a',
    'XREAD COUNT 2 streams a b 0 0': 'a b',
    'XREADGROUP GROUP streams c STREAMS a >': 'a',
    'GEORADIUS a 0 0 1 m': 'a',
    'GEORADIUS a 0 0 1 m ASC STORE to': 'a to',
    'MIGRATE host 1 b 0 9 AUTH keys KEYS a': 'b a',
    'MIGRATE host 1  0 9 AUTH2 keys keys KEYS a keys b': 'a keys b',
    // What patterns of SORT find are no arguments.
    'SORT a BY b_* STORE to': 'a to',
    'SORT a STORE b GET STORE STORE to': 'a to',
    'SORT a GET STORE': 'a',
    'SORT a STORE': 'a',
    'SORT_RO a STORE to': 'a',
    // What makes no sense names no key that is not there.
    'ZUNION 9 a b': 'a b',
    'ZUNION 99999999999999999999 a': '',
    'ZUNION -1 a b': '',
    'ZUNION x a': '',
    'XREAD COUNT 2 a 0': '',
    'XREAD COUNT 2 STREAMS': '',
    'XREAD BLOCK 0 STREAMS a b 0': 'a',
    'MSETEX 2 a 1 b 2 EX 10': 'a b',
    'GEORADIUS a 0 0 1 km STORE b STORE c': 'a c',
    'GEORADIUS a 0 0 1 km STOREDIST b STORE c': 'a c',
    'GEORADIUSBYMEMBER a m 1 km STORE storedist ASC': 'a storedist',
  };
  for (const [line, expected] of Object.entries(table))
    it(`finds ${expected === '' ? 'none' : expected} in ${line}`, () => {
      const [name = '', ...argv] = line.split(' ');
      const spec = { ...commands[0], subcommands: undefined, ...commandMetadata.get(name.toLowerCase()) };
      expect(keysOf(spec, args(name, ...argv)).join(' ')).to.equal(expected);
    });
});

describe('slotOfKeys', () => {
  it('is the first slot, if all keys are in one partition', () => {
    const keys = (...argv: readonly string[]) => argv.map((arg) => key(Buffer.from(arg)));
    expect(slotOfKeys([], { partitions: 256 })).to.equal(undefined);
    expect(slotOfKeys(keys('{user}1', '{user}2', 'user'), { partitions: SLOTS })).to.equal(5474);
    expect(slotOfKeys(keys('a', 'b'), { partitions: 1 })).to.equal(slotOf('a'));
    expect(slotOfKeys(keys('a', 'b'), { partitions: 256 })).to.deep.equal(
      new Failure("CROSSSLOT Keys in request don't hash to the same slot"),
    );
  });
});
