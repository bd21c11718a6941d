/** The registry: names found in any case, rows as the rest of the program needs them. */
import { expect } from 'chai';

import { commandOf, commands, runOf, subcommandOf } from '../../../src/redis/commands/registry.ts';

const named = (name: string): ReturnType<typeof commandOf> => commandOf(Buffer.from(name, 'latin1'));

describe('the registry', () => {
  it('finds every command in any mixture of cases, and its place', () => {
    for (const [index, spec] of commands.entries()) {
      const mixed = spec.name.replace(/^./, (first) => first.toUpperCase());
      expect([spec.name, spec.name.toUpperCase(), mixed].map(named)).to.deep.equal([spec, spec, spec]);
      expect(spec.index).to.equal(index);
    }
  });

  it('finds nothing else', () => {
    for (const name of ['', 'ge', 'gett', 'g\x45T\0', 'client|id', 'GE\x14', 'g'.repeat(100_000), 'gêt']) {
      expect(named(name), name.slice(0, 20)).to.equal(undefined);
    }
  });

  it('has all commands of version 0.1', () => {
    const data =
      'get set setnx setex psetex getset getdel getex mget mset del unlink exists type strlen append incr decr ' +
      'incrby decrby incrbyfloat getrange setrange expire pexpire expireat pexpireat ttl pttl expiretime ' +
      'pexpiretime persist';
    const others =
      'ping echo hello quit reset select command info client readonly readwrite asking dbsize cluster auth config ' +
      'keyrange keyrange_read';
    for (const name of `${data} ${others}`.split(' ')) expect(named(name)?.name).to.equal(name);
  });

  it('knows what the gateway splits, and what can need room', () => {
    expect(['MGET', 'DEL', 'MSET', 'GET'].map((name) => named(name)?.splits)).to.deep.equal([
      'mget',
      'sum',
      undefined,
      undefined,
    ]);
    const growing = commands.filter(({ grows }) => grows).map(({ name }) => name);
    expect(growing).to.include.members(['set', 'mset', 'append', 'setrange', 'incr']);
    expect(growing).to.not.include.members(['del', 'expire', 'getdel', 'persist']);
  });

  it('has the place of the key where there is always one, so that nobody has to look for it', () => {
    const places = ['GET', 'SET', 'DEL', 'RENAME', 'LCS', 'OBJECT', 'SPUBLISH', 'PING'].map(
      (name) => named(name)?.onlyKey,
    );
    expect(places).to.deep.equal([1, 1, 0, 0, 0, 0, 0, 0]);
  });

  it('finds subcommands in their container', () => {
    const client = named('CLIENT');
    expect(client && subcommandOf(client, Buffer.from('SetName'))?.name).to.equal('client|setname');
    expect(client && subcommandOf(client, Buffer.from('nonesuch'))).to.equal(undefined);
    const get = named('GET');
    expect(get && subcommandOf(get, Buffer.from('setname'))).to.equal(undefined);
  });

  it('has the function of each read and each write, of what looks at all keys, and of nothing else', () => {
    for (const spec of commands) {
      const onAll = spec.name.startsWith('flush') ? 'write' : 'read';
      const kind = spec.kind === 'ring' ? onAll : spec.kind;
      expect(runOf(spec)?.kind, spec.name).to.equal(kind === 'read' || kind === 'write' ? kind : undefined);
    }
  });

  it('says which kind each command is, as its flags do', () => {
    for (const { name, kind, flags, keys, group, subcommands } of commands) {
      if (kind === 'transaction' || kind === 'pubsub' || subcommands !== undefined) continue;
      const mayWrite = flags.includes('write') || /^(eval(sha)?|fcall)$/.test(name);
      if (kind !== 'ring') expect(kind === 'write', name).to.equal(mayWrite);
      expect(kind === 'read' || kind === 'write', name).to.equal(
        keys.length > 0 || name === 'swapdb' || group === 'search',
      );
    }
  });
});
