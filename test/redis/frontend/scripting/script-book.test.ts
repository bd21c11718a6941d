/** Which scripts a server remembers. */
import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { ScriptBook } from '../../../../src/redis/frontend/scripting/script-book.ts';

const text = (number: number): Buffer => Buffer.from(`return ${number} --${'x'.repeat(1_000)}`);

describe('a book of scripts', () => {
  it('compiles a script once, and knows it by its text and its name', () => {
    const book = new ScriptBook();
    const script = book.scriptOf(text(1));
    if (script instanceof Failure) throw new Error(script.text);
    expect(book.scriptOf(text(1))).to.equal(script);
    expect(book.scriptNamed(script.sha)).to.equal(script);
    expect(book.textNamed(script.sha)?.text).to.equal(text(1).toString());
  });

  it('keeps what was loaded, and what is in use, however many scripts are used once', () => {
    const book = new ScriptBook(200_000);
    const loaded = String(book.load(text(-1)));
    const [used, unused] = [book.note(text(-2)).sha, book.note(text(-3)).sha];
    for (let number = 0; number < 200; number += 1) {
      book.scriptOf(text(number));
      book.textNamed(used);
    }
    expect([loaded, used, unused].map((sha) => book.scriptNamed(sha)?.sha)).to.deep.equal([
      loaded,
      used,
      undefined,
    ]);
    expect(book.bytes).to.be.at.most(200_000 + 2_000);
  });

  it('forgets the oldest loaded ones when there are too many, and never the one that is wanted', () => {
    const book = new ScriptBook(8_000, 4_000);
    const names = [1, 2, 3, 4].map((number) => book.load(text(number)));
    expect(names.map((name) => book.has(String(name)))).to.deep.equal([false, true, true, true]);
    const large = book.load(Buffer.from(`return '${'x'.repeat(10_000)}'`));
    expect([book.size, book.has(String(large))]).to.deep.equal([1, true]);
  });

  it('keeps 100 MiB of loaded ones', () => {
    const book = new ScriptBook();
    for (let number = 0; number < 200; number += 1)
      book.learn(Buffer.from(`return ${number} --`.padEnd(512 << 10, 'x')), true);
    expect([book.size, book.evicted]).to.deep.equal([200, 0]);
  });

  it('remembers texts without compiling them, which takes far less', () => {
    const book = new ScriptBook(200_000);
    for (let number = 0; number < 150; number += 1) book.note(text(number));
    expect(book.scriptNamed(String(book.load(text(3))))).not.to.equal(undefined);
    book.clear();
    expect(book.has(String(new ScriptBook().load(text(3))))).to.equal(false);
  });
});
