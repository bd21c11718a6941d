import { expect } from 'chai';

import { REQUEST_ARG_BYTES_MAX } from '../../../src/common/message/control-fields.ts';
import { Failure, OK, type Reply } from '../../../src/common/reply.ts';
import {
  PendingRequests,
  replyTextOf,
  requestChange,
  type RequestMessage,
} from '../../../src/gateway/io/leader-requests.ts';
import {
  decodeChange,
  replyOfRefusal,
  type SettingChange,
} from '../../../src/redis/frontend/config/setting-change.ts';

const loading = (text: string): SettingChange => ({
  kind: 'functions',
  change: { kind: 'load', text, isReplacing: false },
  isRepeatable: true,
});

describe('a change of a setting, as a request to the leader', () => {
  it('arrives whole', async () => {
    const changes: readonly SettingChange[] = [
      loading('#!lua name=\u00fc\u0000'),
      { kind: 'users', change: { kind: 'set', name: 'ann', words: ['on'], hasAllChannels: true } },
      { kind: 'maxmemory', change: { bytes: 500, policy: 'allkeys-lru' } },
      { kind: 'options', change: { bytes: 500, writtenAt: 0 } },
      { kind: 'dump', change: { by: 'a', stage: 'over' } },
    ];
    const arrived: (SettingChange | undefined)[] = [];
    const leader = (args: readonly Buffer[]): Promise<Reply> => {
      arrived.push(decodeChange(args));
      return Promise.resolve(OK);
    };
    for (const change of changes) expect(await requestChange(change, leader)).to.equal(undefined);
    expect(arrived).to.deep.equal(changes);
  });

  it('is refused with the reason of the leader', async () => {
    const leader = () => Promise.resolve(replyOfRefusal('LIMIT no room'));
    expect(await requestChange(loading(''), leader)).to.equal('LIMIT no room');
  });

  it('is not sent if it does not fit in a message', async () => {
    const leader = () => Promise.reject(new Error('it was sent'));
    for (const text of ['a'.repeat(REQUEST_ARG_BYTES_MAX + 1), '\u0000'.repeat(REQUEST_ARG_BYTES_MAX / 4)])
      expect(await requestChange(loading(text), leader)).to.include(
        'all libraries together can have at most',
      );
  });
});

describe('pending requests', () => {
  const unanswered = new Failure('ERR no reply');
  const sent: RequestMessage[] = [];
  const routeTo = (server: string) => ({
    server,
    unanswered,
    send: (one: RequestMessage) => void sent.push(one),
  });

  it('are refused beyond their limit, until one is answered', async () => {
    const pending = new PendingRequests(1);
    const first = pending.ask(routeTo('a'), [], 'somebody');
    expect(await pending.ask(routeTo('a'), [], 'somebody'))
      .to.have.property('text')
      .that.includes('too many');
    pending.onReply({ kind: 'reply', number: sent.at(-1)?.number ?? 0, reply: replyTextOf(7) });
    expect(await first).to.equal(7);
  });

  it('end as unanswered when their server is given up, or their time is over', async () => {
    const pending = new PendingRequests(3);
    const lost = pending.ask(routeTo('a'), [], 'somebody');
    const kept = pending.ask(routeTo('b'), [], 'somebody');
    pending.giveUp((server) => server === 'a');
    pending.onReply({ kind: 'reply', number: sent.at(-1)?.number ?? 0, reply: replyTextOf(7) });
    expect([await lost, await kept]).to.deep.equal([unanswered, 7]);
    expect(await pending.ask({ ...routeTo('b'), timeoutMs: 1 }, [], 'somebody')).to.equal(unanswered);
  });
});
