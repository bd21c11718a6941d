import { expect } from 'chai';

import { DBSIZE } from '../../../src/gateway/scatter-gather/dbsize.ts';
import type { Routed } from '../../../src/gateway/routing.ts';
import { quietWorld, viewOf, type World } from '../../support/fakes/gateway-world.ts';

const REFUSAL = '-CLUSTERDOWN changing hands';
const OWNERS = ['s1', 's2', 's1', 's2'];

const dbsize = (request: number, database = 0): Routed => ({
  kind: 'dbsize',
  request,
  bytes: DBSIZE,
  database,
});

/** What a partition says: so many keys in database 0, and twice as many in database 1. */
const counts = (keys: number): string => `*2\r\n*2\r\n:0\r\n:${keys}\r\n*2\r\n:1\r\n:${2 * keys}`;

describe('DBSIZE', () => {
  let world: World;

  beforeEach(() => {
    world = quietWorld();
  });

  const sent = (): readonly (readonly string[])[] => [world.sentTo('s1'), world.sentTo('s2')];

  it('asks every owner once and adds up', () => {
    world.commands(1, dbsize(10));
    expect(sent()).to.deep.equal([['DBSIZE'], ['DBSIZE']]);
    world.replies('s1', ':40');
    world.replies('s2', ':2');
    expect(world.answers.get(10)).to.equal('42');
  });

  it('is an error while a partition is lost', () => {
    world.view(viewOf(OWNERS), 3);
    world.commands(1, dbsize(10));
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN .*partition 3 is lost/);
  });

  it('asks for each partition when an owner has refused, and waits for those that change hands', () => {
    world.commands(1, dbsize(10), dbsize(11, 1));
    world.replies('s1', REFUSAL, REFUSAL);
    world.replies('s2', ':2', ':4');
    expect(sent()[1]).to.deep.equal([
      'DBSIZE',
      'DBSIZE',
      'PIAZZA DATABASES 1',
      'PIAZZA DATABASES 3',
      'PIAZZA DATABASES 1',
      'PIAZZA DATABASES 3',
    ]);
    world.replies('s2', counts(1), counts(1), counts(1), counts(1));
    world.replies('s1', counts(30), REFUSAL, counts(30), REFUSAL);
    world.pass(10);
    expect(sent()[0]).to.deep.equal(['resume 2', 'PIAZZA DATABASES 2', 'PIAZZA DATABASES 2']);
    world.replies('s1', '+OK', counts(10), counts(10));
    expect([...world.answers]).to.deep.equal([
      [10, '42'],
      [11, '84'],
    ]);
  });

  it('does so, too, when a partition has another owner by the time that all have answered', () => {
    world.commands(1, dbsize(10));
    world.replies('s1', ':40');
    world.view(viewOf(['s2', 's2', 's1', 's2'], [2, 1, 1, 1]));
    world.replies('s2', ':32');
    world.replies('s1', counts(10));
    world.replies('s2', '+OK', counts(30), counts(1), counts(1));
    expect(world.answers.get(10)).to.equal('42');
  });

  it('waits for an owner that cannot be reached, but not for ever', () => {
    world.close('s2');
    world.commands(1, dbsize(10));
    world.open('s2');
    expect(sent()).to.deep.equal([
      ['PIAZZA DATABASES 0', 'PIAZZA DATABASES 2'],
      ['resume 1', 'PIAZZA DATABASES 1', 'resume 3', 'PIAZZA DATABASES 3'],
    ]);
    world.close('s2');
    world.pass(3_020);
    expect([...world.answers]).to.have.length(1);
    expect(world.answers.get(10)).to.match(/^-CLUSTERDOWN/);
  });

  it('does not call half a count the whole when a link breaks', () => {
    world.commands(1, dbsize(10));
    world.replies('s1', ':40');
    world.close('s2');
    world.replies('s1', counts(30), counts(10));
    expect(world.answers.size).to.equal(0);
    world.open('s2');
    world.replies('s2', '+OK', counts(1), '+OK', counts(1));
    expect(world.answers.get(10)).to.equal('42');
  });
});
