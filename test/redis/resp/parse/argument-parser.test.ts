/** The parser of options. Each command's own errors are tested with that command. */
import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { notAnInteger, syntaxError } from '../../../../src/redis/resp/errors.ts';
import { ArgumentParser } from '../../../../src/redis/resp/parse/argument-parser.ts';

const parserOf = (line: string): ArgumentParser =>
  new ArgumentParser(line.split(' ').map((arg) => Buffer.from(arg)));

const tooSmall = new Failure('ERR too small');

describe('ArgumentParser', () => {
  it('takes an option in any case, but only if its values follow', () => {
    const parser = parserOf('LiMiT 1');
    expect([parser.take('limit', 2), parser.take('count'), parser.take('limit', 1)]).to.deep.equal([
      false,
      false,
      true,
    ]);
    expect(parser.finish(parser.integer())).to.equal(1);
  });

  it('keeps the first error, and reads nothing after it', () => {
    const parser = parserOf('x rev');
    parser.atLeast(1, tooSmall, notAnInteger);
    expect([parser.hasMore, parser.take('rev')]).to.deep.equal([false, false]);
    expect(parser.finish('result')).to.equal(notAnInteger);
  });

  it('refuses a number below the least', () => {
    const parser = parserOf('0');
    expect(parser.finish(parser.atLeast(1, tooSmall, notAnInteger))).to.equal(tooSmall);
  });

  it('calls missing and surplus arguments a syntax error', () => {
    const [short, long] = [parserOf('a b'), parserOf('a b')];
    expect(short.finish(short.several(3))).to.equal(syntaxError);
    expect(long.finish(long.text())).to.equal(syntaxError);
  });
});
