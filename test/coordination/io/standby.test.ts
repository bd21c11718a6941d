import { expect } from 'chai';

import { epoch, type StoreId } from '../../../src/common/ids.ts';
import type { FromServer, ToServer } from '../../../src/common/message/servers.ts';
import { Failure } from '../../../src/common/reply.ts';
import type { WireView } from '../../../src/common/view.ts';
import { Standby } from '../../../src/coordination/io/standby.ts';

const view = (number: number): WireView =>
  ({ epoch: epoch(number), settings: {}, slaves: [], configurations: [] }) as unknown as WireView;

const leads = (term: number, number: number): ToServer => ({
  kind: 'leads',
  term,
  clusterId: 'ours',
  view: view(number),
  port: 7000,
  peerPort: 17_000,
  httpPort: 7080,
});

const users = (version: number) => ({ kind: 'users', version, lines: [] }) as const;

class Bench {
  /** What it has shown to clients. */
  readonly shown: string[] = [];
  readonly told: FromServer[] = [];
  readonly standby = new Standby({
    follows: (leader) => this.shown.push(`${leader.server} at ${leader.view.epoch}`),
    users: ({ version }) => this.shown.push(`users ${version}`),
    tell: (_, message) => this.told.push(message),
  });

  hear(server: string, ...messages: Parameters<Standby['told']>[1][]): this {
    for (const message of messages) this.standby.told(server, message, '10.0.0.1');
    return this;
  }
}

describe('a coordination server that stands by', () => {
  it('follows the highest term, whatever one that was replaced still says', () => {
    const bench = new Bench().hear('new', users(3), leads(5, 20)).hear('old', users(2), leads(4, 30));
    expect(bench.shown).to.deep.equal(['users 3', 'new at 20']);
    bench.hear('new', { kind: 'view', epoch: epoch(21), slaves: [], gone: [], configurations: [] });
    expect(bench.shown.at(-1)).to.equal('new at 21');
  });

  it('shows all that it knows from the one that is left', () => {
    const bench = new Bench().hear('old', users(2), leads(4, 10)).hear('new', users(3), leads(5, 20));
    bench.shown.length = 0;
    bench.standby.lost('new');
    expect(bench.shown).to.deep.equal(['users 2', 'old at 10']);
    bench.standby.lost('old');
    expect(bench.standby.leader).to.equal(undefined);
  });

  it('does not take a new leader to have said that there is nothing for INFO', () => {
    const bench = new Bench().hear('new', leads(5, 20));
    expect(bench.standby.leader?.info).to.equal(undefined);
    const info = [{ title: 'Memory', lines: [{ name: 'used_memory', value: '7' }] }];
    bench.hear('new', { kind: 'server-welcome', store: 'theirs' as StoreId, others: [], info });
    expect(bench.standby.leader?.info).to.deep.equal([['Memory', [['used_memory', '7']]]]);
  });

  it('answers its clients with the words of the leader, or says that it is gone', async () => {
    const bench = new Bench().hear('new', leads(5, 20));
    const { leader } = bench.standby;
    if (leader === undefined) throw new Error('nobody leads');
    const ask = (arg: string) => bench.standby.ask(leader, [Buffer.from(arg)], 'somebody');
    const [first, second, third] = [ask('a'), ask('ü'), ask('c')];
    expect(bench.told.map((message) => message.kind === 'request' && message.words)).to.deep.equal([
      ['a'],
      ['\u00c3\u00bc'],
      ['c'],
    ]);
    bench.hear(
      'new',
      { kind: 'reply', number: 2, reply: '$2\r\n\u00c3\u00bc\r\n' },
      { kind: 'reply', number: 1 },
    );
    expect([await first, await second]).to.deep.equal([undefined, Buffer.from('ü')]);
    bench.hear('newer', leads(6, 21));
    expect(await third).to.be.instanceOf(Failure);
  });
});
