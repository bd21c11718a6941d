import { expect } from 'chai';

import {
  Double,
  Failure,
  Members,
  NO_LIST,
  Pairs,
  type Reply,
  Rows,
  Simple,
} from '../../../src/common/reply.ts';
import { decodeReply } from '../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { ended, wireOf } from './scene.ts';

const replies: Readonly<Record<string, Reply>> = {
  bulk: Buffer.from([0, 255]),
  double: new Double(2.5),
  error: new Failure('ERR no'),
  integer: 5,
  large: 2n ** 60n,
  list: [1, undefined, [new Simple('QUEUED'), new Failure('ERR inner')]],
  map: new Pairs([
    ['é', 1],
    ['b', undefined],
  ]),
  nothing: undefined,
  rows: new Rows([
    [Buffer.from('a'), 1],
    [Buffer.from('b'), 2],
  ]),
  set: new Members([Buffer.from('x')]),
  noList: NO_LIST,
  status: new Simple('FINE €'),
};

/** Each reply of a command is named by the command. */
const call = ([name]: readonly Buffer[]): Reply => replies[String(name)];

const returned = (text: string): Reply => ended(text, { call }).reply;

describe('replies of commands in a script', () => {
  it('come out as they went in, if the script passes them on', () => {
    for (const protocol of [2, 3]) {
      for (const name of ['bulk', 'error', 'integer', 'large', 'nothing', 'status']) {
        const reply = returned(`redis.setresp(${protocol}) return redis.pcall('${name}')`);
        expect(reply, `${name} in RESP${protocol}`).to.deep.equal(replies[name]);
      }
    }
    expect(returned('redis.setresp(3) return redis.call("double")')).to.deep.equal(new Double(2.5));
    expect(returned('redis.setresp(3) return redis.call("set")')).to.deep.equal(replies['set']);
    expect(returned('redis.setresp(3) return redis.call("map")')).to.deep.equal(
      new Pairs([[Buffer.from('é'), 1]]),
    );
  });

  it('have no line that a gateway would take for a broken link', () => {
    for (const field of ["ok=string.rep('\\255', 70000)", "err=string.rep('e', 70000)"])
      expect(encodeReply(returned(`return {${field}}`), 2).length, field).to.be.within(20_000, 65_536);
    expect(encodeReply(returned("return {big_number=string.rep('1', 70000)}"), 3).toString()).to.match(
      /^\$70000\r/,
    );
  });

  it('have the types that only RESP3 knows, if the script returns them', () => {
    const text =
      "redis.setresp(3) return {true, {big_number='-12'}, {big_number='x'}, {verbatim_string={format='md', string='a'}}}";
    const [two, three] = ([2, 3] as const).map((protocol) =>
      encodeReply(returned(text), protocol).toString(),
    );
    expect(two).to.equal('*4\r\n:1\r\n$3\r\n-12\r\n$1\r\nx\r\n$1\r\na\r\n');
    expect(three).to.equal('*4\r\n#t\r\n(-12\r\n$1\r\nx\r\n=5\r\nmd :a\r\n');
  });

  it('are what Redis makes of them in each version of the protocol', () => {
    const table: Readonly<Record<string, string>> = {
      'local t = redis.call("map") return #t .. t[1] .. tostring(t[4])': '4éfalse',
      'redis.setresp(3) return tostring(redis.call("map").map["é"])': '1',
      'return redis.call("set")[1] .. #redis.call("rows")': 'x4',
      'redis.setresp(3) return tostring(redis.call("set").set.x) .. redis.call("rows")[2][1]': 'trueb',
      'return redis.call("double")': '2.5',
      'redis.setresp(3) return tostring(redis.call("double").double)': '2.5',
      'return type(redis.call("nothing")) .. type(redis.call("noList"))': 'booleanboolean',
      'redis.setresp(3) return type(redis.call("nothing"))': 'nil',
      'local t = redis.call("list") return tostring(t[2]) .. t[3][1].ok .. t[3][2].err':
        'falseQUEUEDERR inner',
      'return redis.call("status").ok .. redis.pcall("error").err': 'FINE €ERR no',
    };
    for (const [text, reply] of Object.entries(table)) {
      const script = Buffer.from(text).toString('latin1');
      expect(String(ended(script, { call }).reply), text).to.equal(reply);
    }
  });

  it('end where they would be nested too deeply for those who pass them on', () => {
    const wire = wireOf('local t = {} t[1] = t return t');
    expect(wire).to.match(/^(\*1\r\n)+-ERR reached lua stack limit\r\n$/);
    const inTransaction = encodeReply([decodeReply(Buffer.from(wire, 'latin1'))], 2);
    expect(inTransaction.toString('latin1')).to.equal(`*1\r\n${wire}`);
  });
});
