import { expect } from 'chai';

import { dnsFindings } from '../../../src/status/diagnosis/dns.ts';
import { DOWN, observationsOf, type Scene } from './scenes.ts';

const textsOf = (scene: Scene): readonly string[] =>
  dnsFindings(observationsOf(scene)).map(({ text }) => text);

describe('the diagnosis of DNS', () => {
  it('names what is slow, and for whom', () => {
    expect(textsOf({ a: { usage: { dns: [{ name: 'b', trouble: 'slow' }] } } })).to.deep.equal([
      'DNS answers slowly or not at all for b, as seen from machine a:6379',
    ]);
  });

  it('misses the name of a living machine, but not that of a dead one', () => {
    const dns = ['b', 'c'].map((name) => ({ name, trouble: 'unresolved' as const }));
    expect(textsOf({ b: DOWN, a: { usage: { dns } } })).to.deep.equal([
      'DNS has no address for c, as seen from machine a:6379',
    ]);
  });
});
