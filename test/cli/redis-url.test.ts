import { expect } from 'chai';

import { withoutUrls } from '../../src/cli/redis-url.ts';
import { UsageError } from '../../src/client/errors.ts';

describe('a Redis URL', () => {
  const meanings = [
    ['redis://db', 'db:6379', {}],
    ['redis://', '127.0.0.1:6379', {}],
    ['REDIS://db:7000/', 'db:7000', {}],
    ['rediss://[::1]:1/5', '[::1]:1', { database: '5', tls: 'true' }],
    ['redis://secret@db', 'db:6379', { password: 'secret' }],
    ['redis://:secret@db', 'db:6379', { password: 'secret' }],
    ['redis://%61da:p%40%3A%C3%BC+@db', 'db:6379', { user: 'ada', password: 'p@:ü+' }],
    ['redis://ada:a:b/c#d,e@f@db/2', 'db:6379', { user: 'ada', password: 'a:b/c#d,e@f', database: '2' }],
  ] as const;
  for (const [url, address, options] of meanings)
    it(`is understood: ${url}`, () => {
      expect(withoutUrls([url])).to.deep.equal({ connect: [address], options });
    });

  it('may be one of several that differ only in where they lead', () => {
    expect(withoutUrls(['redis://s@a, redis://s@b:1', 'c:2']).connect).to.deep.equal([
      'a:6379',
      'b:1',
      'c:2',
    ]);
    expect(() => withoutUrls(['redis://a/1,redis://b/2'])).to.throw(UsageError, 'only in host and port');
  });

  for (const url of [
    'http://:secret@db',
    'redis://:secret@db/x',
    'redis://:secret@db?db=1',
    'redis://:secret%@db',
  ])
    it(`is refused without being quoted: ${url}`, () => {
      expect(() => withoutUrls([url])).to.throw(UsageError, /^(?!.*secret)/);
    });
});
