/**
 * Changes of users, and of libraries of functions: durable before anybody is told, and answered when they are in force
 * everywhere.
 */
import { expect } from 'chai';

import type { DumpLoad } from '../../../src/common/dump-load.ts';
import type { MoveChange } from '../../../src/common/move.ts';
import type { ClusterSettings } from '../../../src/common/view.ts';
import type { LibrariesChange } from '../../../src/redis/frontend/scripting/libraries.ts';
import type { UsersChange } from '../../../src/redis/acl/change.ts';
import type { CoordinatorBench } from '../../support/fakes/coordinator-bench.ts';
import { SETTINGS } from '../../support/fakes/slave-bench.ts';
import { cast } from '../../support/fakes/coordinator-scenes.ts';
import { storeId } from '../../../src/common/ids.ts';

const change: UsersChange = { kind: 'set', name: 'app', words: ['on'] };
const LINE = 'user app on resetchannels -@all';

const order = (bench: CoordinatorBench, wanted: UsersChange = change, request = 1): void =>
  void bench.feed({ kind: 'order', request, order: { kind: 'users', change: wanted } });

/** What was answered so far: an order's number, and why it failed. */
const answers = (bench: CoordinatorBench): readonly string[] =>
  bench.of('order-answer').map(({ request, refusal = 'done' }) => `${request} ${refusal}`);

const textOf = (name: string): string =>
  `#!lua name=${name}\nredis.register_function('${name}', function() end)`;

const load = (name: string, isReplacing = false): LibrariesChange => ({
  kind: 'load',
  text: textOf(name),
  isReplacing,
});

const orderFunctions = (bench: CoordinatorBench, change: LibrariesChange, request = 1): void =>
  void bench.feed({ kind: 'order', request, order: { kind: 'functions', change, isRepeatable: false } });

function founded(settings?: ClusterSettings): CoordinatorBench {
  const { bench } = cast('abc', settings);
  bench.persist();
  bench.effects = [];
  return bench;
}

function hears(bench: CoordinatorBench, ...names: readonly string[]): void {
  for (const name of names)
    bench.says(name, { kind: 'users-heard', version: bench.lastSent(name, 'users').version });
}

describe('a change of the users', () => {
  it('is told to nobody before it is durable, and is answered when all slaves have confirmed it', () => {
    const { bench } = cast();
    order(bench);
    expect([bench.of('users-changed'), bench.sent('a', 'users'), answers(bench)]).to.deep.equal([[], [], []]);
    bench.persist();
    expect(bench.of('users-changed')).to.have.length(1);
    for (const name of 'abc') expect(bench.lastSent(name, 'users').lines[0]).to.equal(LINE);
    hears(bench, 'a', 'b');
    expect(answers(bench)).to.deep.equal([]);
    hears(bench, 'c');
    expect(answers(bench)).to.deep.equal(['1 done']);
  });

  it('that is not durable is not told to a slave that registers either', () => {
    const { bench } = cast();
    bench.register('a');
    order(bench);
    bench.disk.completeNext();
    expect(bench.lastSent('a', 'users').lines).to.have.length(1);
    bench.persist();
    expect(bench.lastSent('a', 'users').lines).to.have.length(2);
  });

  it('is answered after two seconds with those who have not confirmed it', () => {
    const { bench } = cast();
    order(bench);
    bench.persist();
    hears(bench, 'a');
    bench.wait(1_900);
    expect(answers(bench)).to.deep.equal([]);
    bench.wait(200);
    expect(answers(bench)).to.deep.equal([
      '1 the users have changed, but some slaves have not confirmed it and may go by the old rules: b, c',
    ]);
  });

  it('waits for no slave that dies', () => {
    const { bench, other } = cast();
    order(bench);
    bench.persist();
    hears(bench, ...['a', 'b', 'c'].filter((name) => name !== other));
    bench.kill(other);
    bench.wait(100);
    expect(answers(bench)).to.deep.equal(['1 done']);
  });

  it('is confirmed by a slave that registers again, too', () => {
    const { bench } = cast();
    order(bench);
    bench.persist();
    hears(bench, 'a', 'b');
    bench.register('c');
    bench.persist();
    hears(bench, 'c');
    expect(answers(bench)).to.deep.equal(['1 done']);
  });

  it('builds on the one before, and a later confirmation counts for both', () => {
    const { bench } = cast();
    order(bench);
    order(bench, { kind: 'set', name: 'app', words: ['+get'] }, 2);
    bench.persist();
    expect(bench.lastSent('a', 'users').lines[0]).to.equal(`${LINE} +get`);
    hears(bench, 'a', 'b', 'c');
    expect(answers(bench)).to.deep.equal(['1 done', '2 done']);
  });

  it('that is a mistake changes nothing', () => {
    const { bench } = cast();
    order(bench, { kind: 'delete', names: ['default'] });
    expect(answers(bench)).to.deep.equal(["1 The 'default' user cannot be removed"]);
    bench.persist();
    expect(bench.of('users-changed')).to.deep.equal([]);
  });

  it('by ACL LOAD is refused while a server that is away has another file', () => {
    const { bench } = cast('ab');
    const declaring = (name: string, digest: string) => ({
      store: storeId(name.repeat(32)),
      name,
      start: '1',
      digest,
      declared: { kind: 'replace', lines: [`user ${digest} on`] } as const,
      serial: digest === 'old' ? 0 : 1,
      revisions: [],
      written: { id: digest === 'old' ? 1 : 2 },
    });
    for (const present of [[declaring('1', 'old'), declaring('2', 'old')], [declaring('1', 'new')]])
      bench.feed({ kind: 'declarations', declarations: { present, listed: 2 } });
    order(bench, { kind: 'replace', lines: ['user new on'] });
    expect(answers(bench).join()).to.match(/^1 2 cannot read this users file now/);
    expect([...bench.state.users.all.keys()]).to.have.members(['default', 'old']);
  });

  it('outlives the coordination server', () => {
    const { bench } = cast();
    order(bench);
    bench.persist();
    const again = bench.restart();
    again.register('a');
    again.persist();
    expect(again.lastSent('a', 'users').lines[0]).to.equal(LINE);
    expect(again.lastSent('a', 'users').version).to.equal(bench.lastSent('a', 'users').version);
  });
});

describe('settings that CONFIG REWRITE saves', () => {
  it('are added to those of earlier rewrites, without unknown ones, and outlive the coordination server', () => {
    const bench = founded();
    const named = (values: Record<string, string>) =>
      Object.entries(values).map(([name, value]) => ({ name, value }));
    for (const values of [
      { hz: '20', timeout: '5' },
      { timeout: '6', nonesuch: '1' },
    ])
      bench.feed({ kind: 'order', request: 1, order: { kind: 'settings', change: named(values) } });
    order(bench, change, 2);
    bench.persist();
    const again = bench.restart();
    again.register('a');
    order(again);
    again.persist();
    expect(again.lastSent('a', 'users').settings).to.deep.equal(named({ hz: '20', timeout: '6' }));
  });
});

describe('a library that is loaded', () => {
  it('is told to nobody before it is durable, and is answered when all slaves have confirmed it', () => {
    const bench = founded();
    orderFunctions(bench, load('one'));
    expect([bench.of('users-changed'), bench.sent('a', 'users'), answers(bench)]).to.deep.equal([[], [], []]);
    bench.persist();
    expect(bench.of('users-changed').map(({ libraries }) => [...libraries.all.keys()])).to.deep.equal([
      ['one'],
    ]);
    for (const name of 'abc') expect(bench.lastSent(name, 'users').libraries).to.deep.equal([textOf('one')]);
    hears(bench, ...'ab');
    expect(answers(bench)).to.deep.equal([]);
    hears(bench, 'c');
    expect(answers(bench)).to.deep.equal(['1 done']);
  });

  it('is answered after two seconds with those who have not confirmed it', () => {
    const bench = founded();
    orderFunctions(bench, load('one'));
    bench.persist();
    hears(bench, 'a');
    bench.wait(2_100);
    expect(answers(bench)).to.deep.equal([
      '1 the functions have changed, but some slaves have not confirmed it and may go by the old ones: b, c',
    ]);
  });

  it('stays when the users change, and they stay when it goes', () => {
    const bench = founded();
    orderFunctions(bench, load('one'));
    const change = { kind: 'set', name: 'app', words: ['on'] } as const;
    bench.feed({ kind: 'order', request: 2, order: { kind: 'users', change } });
    bench.persist();
    expect(bench.lastSent('a', 'users')).to.deep.include({ libraries: [textOf('one')] });
    orderFunctions(bench, { kind: 'delete', name: 'one' }, 3);
    bench.persist();
    const { libraries, lines } = bench.lastSent('a', 'users');
    expect([libraries, lines.length]).to.deep.equal([undefined, 2]);
    hears(bench, ...'abc');
    expect(answers(bench)).to.deep.equal(['1 done', '2 done', '3 done']);
  });

  it('is there for slaves that come later, and after a restart', () => {
    const bench = founded();
    orderFunctions(bench, load('one'));
    bench.persist();
    const again = bench.restart();
    again.register('a');
    again.persist();
    expect(again.lastSent('a', 'users').libraries).to.deep.equal([textOf('one')]);
    orderFunctions(again, load('one'), 2);
    expect(answers(again)).to.deep.equal(["2 Library 'one' already exists"]);
  });
});

describe('an order that changes no library', () => {
  it('is answered at once, but not before an earlier change is in force', () => {
    const bench = founded();
    orderFunctions(bench, load('one'));
    bench.persist();
    orderFunctions(bench, load('one', true), 2);
    bench.persist();
    expect(answers(bench)).to.deep.equal([]);
    hears(bench, ...'abc');
    expect(answers(bench)).to.deep.equal(['1 done', '2 done']);
    orderFunctions(bench, load('one', true), 3);
    expect(answers(bench)).to.deep.equal(['1 done', '2 done', '3 done']);
  });
});

describe('the stage of a dump', () => {
  /** The reply to each order, when all slaves have heard what there is to hear. */
  function outcomes(bench: CoordinatorBench, ...steps: readonly (readonly [string, DumpLoad['stage']])[]) {
    for (const [request, [by, stage]] of steps.entries()) {
      bench.feed({ kind: 'order', request, order: { kind: 'dump', change: { by, stage } } });
      bench.persist();
      if (bench.sent('a', 'users').length > 0) hears(bench, 'a', 'b', 'c');
    }
    return answers(bench).map((reply) => reply.endsWith(' done'));
  }

  it('is claimed by one machine, which alone takes it further, and never back', () => {
    const { bench } = cast();
    const steps = [
      ['a', 'loading'],
      ['a', 'claimed'],
      ['b', 'claimed'],
      ['a', 'loading'],
      ['a', 'loading'],
      ['b', 'over'],
      ['a', 'over'],
      ['a', 'loading'],
      ['b', 'claimed'],
    ];
    expect(outcomes(bench, ...steps)).to.deep.equal([
      false,
      true,
      false,
      true,
      true,
      false,
      true,
      false,
      false,
    ]);
  });

  it('stays as it is when the users change', () => {
    const { bench } = cast();
    outcomes(bench, ['a', 'claimed']);
    order(bench);
    bench.persist();
    expect(bench.lastSent('b', 'users')).to.deep.include({ version: 2, dump: { by: 'a', stage: 'claimed' } });
  });
});

describe('a step of a move', () => {
  function step(bench: CoordinatorBench, name: MoveChange['step'], id = 'm'): void {
    bench.feed({ kind: 'order', request: 1, order: { kind: 'move', change: { step: name, id } } });
    bench.persist();
  }

  it('is confirmed again when it is repeated, and stays when the users change', () => {
    const bench = founded();
    step(bench, 'fence');
    bench.wait(2_100);
    step(bench, 'fence');
    hears(bench, 'a', 'b', 'c');
    step(bench, 'begin', 'other');
    expect(answers(bench).map((text) => text.slice(0, 14))).to.eql([
      '1 some slaves ',
      '1 done',
      '1 another move',
    ]);
    order(bench);
    bench.persist();
    expect(bench.lastSent('b', 'users').move).to.eql({ id: 'm', stage: 'out' });
  });

  it('waits for a dead member that could be elected, but only at the start (T1)', () => {
    const bench = founded({ ...SETTINGS, partitions: 1, replicas: 3, replication: 'raft' });
    bench.kill('c');
    bench.persist();
    for (const name of ['fence', 'end'] as const) {
      step(bench, name);
      hears(bench, 'a', 'b');
      bench.wait(2_100);
    }
    expect(answers(bench)).to.eql(['1 some slaves have not confirmed the stage of the move: c', '1 done']);
  });
});
