import { expect } from 'chai';

import type { Pattern } from '../../../../src/redis/search/query/query.ts';
import { SEARCH_SETTINGS_PRESET } from '../../../../src/redis/search/settings.ts';
import { Dictionary } from '../../../../src/redis/search/structures/dictionary.ts';
import { expand } from '../../../../src/redis/search/structures/expansion.ts';
import { accountOf, finished } from './scopes.ts';

function expanded(kind: Pattern['kind'], text: string, unwanted = ''): string {
  const dictionary = new Dictionary(accountOf());
  for (const word of ['cart', 'car', 'scar', 'care', 'card', 'c[a]*', 'f\xc3\xbcr']) dictionary.add(word);
  const settings = { ...SEARCH_SETTINGS_PRESET, maxPrefixExpansions: 3 };
  const isWanted = (id: number): boolean => dictionary.textOf(id) !== unwanted;
  const { ids, isCut } = finished(expand(dictionary, { kind, text }, settings, isWanted));
  return ids.map((id) => dictionary.bytesOf(id)).join(' ') + (isCut ? ' …' : '');
}

describe('a pattern', () => {
  it('is cut at the limit, for which unwanted words do not count', () => {
    expect(expanded('prefix', 'ca')).to.equal('car card care …');
    expect(expanded('prefix', 'ca', 'card')).to.equal('car care cart');
  });

  it('matches ends and middles literally, if it is long enough', () => {
    expect(expanded('suffix', 'ar')).to.equal('car scar');
    expect(expanded('suffix', 'r')).to.equal('');
    expect(expanded('infix', '[a]')).to.equal('c[a]*');
  });

  it('has wildcards for whole characters, and no classes', () => {
    expect(expanded('wildcard', '??r')).to.equal('car für');
    expect(expanded('wildcard', '?[a]*')).to.equal('c[a]*');
  });
});
