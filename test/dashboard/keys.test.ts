import { expect } from 'chai';
import fc from 'fast-check';

import {
  bytesOf,
  escaped,
  expiryText,
  levelOf,
  patternOf,
  shown,
  textOf,
  unescaped,
} from '../../src/dashboard/keys.ts';

const bytes = fc.uint8Array({ maxLength: 60 }).map((all) => String.fromCharCode(...all));

describe('keys and values as text', () => {
  it('are the same bytes again', () => {
    fc.assert(fc.property(bytes, (value) => unescaped(escaped(value)) === value));
    fc.assert(
      fc.property(bytes, (value) => {
        const text = textOf(value);
        return text === undefined || bytesOf(text) === value;
      }),
    );
  });

  it('have escapes only where people could not read or type them', () => {
    expect(shown(bytesOf('Grüße 👋'))).to.equal('Grüße 👋');
    expect(shown('\x89PNG\r\n')).to.equal('"\\x89PNG\\r\\n"');
    expect(textOf('a\r\nb'), 'a text field would take out the \\r').to.equal(undefined);
  });

  it('are quoted as names if they could be taken for others', () => {
    const names = {
      'a b': 'a b',
      'a\\n': 'a\\n',
      '': '""',
      '""': '"\\"\\""',
      'é\n': '"é\\n"',
      'a\tb': '"a\\tb"',
      ' a': '" a"',
      'a ': '"a "',
      'a  b': '"a \\x20b"',
      'a\u00a0b': '"a\\xc2\\xa0b"',
      '\ufeffa': '"\\xef\\xbb\\xbfa"',
      'a\u202eb': '"a\\xe2\\x80\\xaeb"',
      'a\u3164': '"a\\xe3\\x85\\xa4"',
      'e\u0301': '"e\\xcc\\x81"',
    };
    for (const [name, text] of Object.entries(names)) expect(shown(bytesOf(name))).to.equal(text);
  });

  it('differ as names whenever their bytes do, also on a page that collapses spaces', () => {
    const parts = ['', 'a', 'n', ' ', '\n', '\\', '"', '\xff', '\\xff', '\\x20', bytesOf('\u200b')];
    const names = new Set(parts.flatMap((a) => parts.flatMap((b) => parts.map((c) => a + b + c))));
    const seen = [...names].map((name) => shown(name).trim().replace(/\s+/g, ' '));
    expect(new Set(seen).size).to.equal(names.size);
  });

  it('with a wrong escape are refused', () => {
    for (const text of ['\\', '\\q', '\\x1', '\\xzz', 'é']) expect(unescaped(text), text).to.equal(undefined);
  });
});

describe('keys in folders', () => {
  it('are grouped by the next colon', () => {
    const keys = ['user:1', 'user:2', 'user:10', 'session:a:1', 'session:a:2', 'plain', 'only:one', 'odd:'];
    expect(levelOf(keys, '')).to.deep.equal({
      folders: [
        { prefix: 'session:', keys: 2 },
        { prefix: 'user:', keys: 3 },
      ],
      keys: ['odd:', 'only:one', 'plain'],
    });
    expect(levelOf(keys.slice(0, 3), 'user:').keys).to.deep.equal(['user:1', 'user:2', 'user:10']);
  });

  it('are found by their beginning, or by a pattern', () => {
    expect([patternOf('user:'), patternOf('*:42'), patternOf('a\\b')]).to.deep.equal([
      'user:*',
      '*:42',
      'a\\\\b*',
    ]);
  });
});

describe('an expiry', () => {
  it('is told in the unit that fits', () => {
    const texts = [-1, 1_500, 90_000, 150_000, 10_800_000, 172_800_000].map(expiryText);
    expect(texts).to.deep.equal(['never', 'in 2 s', 'in 90 s', 'in 3 min', 'in 3 h', 'in 2 days']);
  });
});
