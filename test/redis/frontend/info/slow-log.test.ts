/** The last slow commands, as Redis tells them. */
import { expect } from 'chai';

import { SlowLog } from '../../../../src/redis/frontend/info/slow-log.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { elementsOf } from '../../commands/fake-session.ts';

const ENTRIES_MAX = 20;

const client = { remoteAddress: '127.0.0.1:50000', name: 'anna' };

describe('SLOWLOG', () => {
  let log: SlowLog;

  beforeEach(() => {
    log = new SlowLog();
  });

  const note = (...args: readonly string[]): void =>
    log.note(
      { args: args.map((arg) => Buffer.from(arg)), tookMs: 123.4567, client, nowMs: 5_900 },
      ENTRIES_MAX,
    );

  const say = (text: string): string =>
    encodeReply(log.answer(text.split(' ').map((arg) => Buffer.from(arg))), 2)
      .toString()
      .trimEnd()
      .replaceAll('\r\n', ' ');

  it('keeps only the beginning of a huge name', () => {
    log.note(
      { args: [Buffer.from('PING')], tookMs: 1, client: { ...client, name: 'a'.repeat(4 << 20) }, nowMs: 0 },
      ENTRIES_MAX,
    );
    expect(say('SLOWLOG GET 1')).to.match(/ \$1024 a{1024}$/);
  });

  it('tells the last first: number, second, microseconds, command, client', () => {
    note('SET', 'colour', 'ochre');
    note('GET', 'colour');
    const who = '$15 127.0.0.1:50000 $4 anna';
    expect(say('SLOWLOG GET 1')).to.equal(`*1 *6 :1 :5 :123457 *2 $3 GET $6 colour ${who}`);
    expect(say('SLOWLOG GET')).to.match(/^\*2 \*6 :1 .* \*6 :0 :5 :123457 \*3 \$3 SET/);
    expect(say('SLOWLOG LEN')).to.equal(':2');
    expect(say('SLOWLOG RESET')).to.equal('+OK');
    expect(say('SLOWLOG GET -1')).to.equal('*0');
    note('PING');
    expect(say('SLOWLOG GET')).to.match(/^\*1 \*6 :2 /);
  });

  it('keeps so many, and no more', () => {
    for (let count = 0; count < ENTRIES_MAX + 5; count += 1) note('GET', `${count}`);
    expect(
      elementsOf(log.answer([Buffer.from('slowlog'), Buffer.from('get'), Buffer.from('-1')])),
    ).to.have.length(ENTRIES_MAX);
    expect(say('SLOWLOG GET 1')).to.include(`${ENTRIES_MAX + 4}`);
  });

  it('cuts long commands short, and tells no password', () => {
    note('SET', 'k', 'x'.repeat(200));
    expect(say('SLOWLOG GET 1')).to.include(`${'x'.repeat(128)}... (72 more bytes)`);
    note('MGET', ...Array.from({ length: 40 }, (_, index) => `${index}`));
    expect(say('SLOWLOG GET 1')).to.include('... (10 more arguments)');
    note('AUTH', 'default', 'secret');
    expect(say('SLOWLOG GET 1')).to.include('*3 $4 AUTH $10 (redacted) $10 (redacted)');
    note('HELLO', '3', 'SETNAME', 'auth', 'AUTH', 'setname', 'secret');
    expect(say('SLOWLOG GET 1')).to.include('$1 3 $7 SETNAME $4 auth $4 AUTH $10 (redacted) $10 (redacted)');
    note('HELLO', 'secret', 'ATUH', 'default', 'secret');
    note('MIGRATE', 'h', '1', '', '0', '9', 'COPY', 'AUTH', 'keys', 'KEYS', 'k');
    expect(say('SLOWLOG GET 1')).to.include('$4 COPY $4 AUTH $10 (redacted) $4 KEYS $1 k');
    note('MIGRATE', 'h', '1', 'k', '0', '9', 'AUTH', 'default', 'secret');
    note('ACL', 'SETUSER', 'z', 'on', '>secret');
    note('CONFIG', 'SET', 'maxmemory', '1gb', 'requirepass', 'secret');
    note('PIAZZA', 'IN', '0', 'auth', 'secret');
    expect(say('SLOWLOG GET -1')).to.include('1gb').and.not.include('secret');
  });
});
