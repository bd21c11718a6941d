/** Which scripts a server remembers. */
import { expect } from 'chai';

import { Failure } from '../../../../src/common/reply.ts';
import { ScriptCache } from '../../../../src/redis/frontend/scripting/script-cache.ts';

const text = (number: number): Buffer => Buffer.from(`return ${number} --${'x'.repeat(1_000)}`);

describe('a book of scripts', () => {
  it('compiles a script once, and knows it by its text and its name', () => {
    const scriptCache = new ScriptCache();
    const script = scriptCache.scriptOf(text(1));
    if (script instanceof Failure) throw new Error(script.text);
    expect(scriptCache.scriptOf(text(1))).to.equal(script);
    expect(scriptCache.scriptNamed(script.sha)).to.equal(script);
    expect(scriptCache.textNamed(script.sha)?.text).to.equal(text(1).toString());
  });

  it('keeps what was loaded, and what is in use, however many scripts are used once', () => {
    const scriptCache = new ScriptCache(200_000);
    const loaded = String(scriptCache.load(text(-1)));
    const [used, unused] = [scriptCache.note(text(-2)).sha, scriptCache.note(text(-3)).sha];
    for (let number = 0; number < 200; number += 1) {
      scriptCache.scriptOf(text(number));
      scriptCache.textNamed(used);
    }
    expect([loaded, used, unused].map((sha) => scriptCache.scriptNamed(sha)?.sha)).to.deep.equal([
      loaded,
      used,
      undefined,
    ]);
    expect(scriptCache.bytes).to.be.at.most(200_000 + 2_000);
  });

  it('forgets the oldest loaded ones when there are too many, and never the one that is wanted', () => {
    const scriptCache = new ScriptCache(8_000, 4_000);
    const names = [1, 2, 3, 4].map((number) => scriptCache.load(text(number)));
    expect(names.map((name) => scriptCache.has(String(name)))).to.deep.equal([false, true, true, true]);
    const large = scriptCache.load(Buffer.from(`return '${'x'.repeat(10_000)}'`));
    expect([scriptCache.size, scriptCache.has(String(large))]).to.deep.equal([1, true]);
  });

  it('keeps 100 MiB of loaded ones', () => {
    const scriptCache = new ScriptCache();
    for (let number = 0; number < 200; number += 1)
      scriptCache.learn(Buffer.from(`return ${number} --`.padEnd(512 << 10, 'x')), true);
    expect([scriptCache.size, scriptCache.evicted]).to.deep.equal([200, 0]);
  });

  it('remembers texts without compiling them, which takes far less', () => {
    const scriptCache = new ScriptCache(200_000);
    for (let number = 0; number < 150; number += 1) scriptCache.note(text(number));
    expect(scriptCache.scriptNamed(String(scriptCache.load(text(3))))).not.to.equal(undefined);
    scriptCache.clear();
    expect(scriptCache.has(String(new ScriptCache().load(text(3))))).to.equal(false);
  });
});
