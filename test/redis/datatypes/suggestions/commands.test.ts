/** The commands on dictionaries of suggestions. */
import { expect } from 'chai';
import fc from 'fast-check';

import { replyText } from '../../../../src/cli/format/reply-text.ts';
import { checksum } from '../../../../src/common/util/checksum.ts';
import { foldedOf } from '../../../../src/redis/datatypes/suggestions/layout.ts';
import { splitInline } from '../../../../src/redis/resp/inline.ts';
import { textOf } from '../../../support/source-tree.ts';
import { ModuleModel } from '../module-model.ts';

const textsOf = (reply: unknown): string[] => (reply as Buffer[]).map(String);

/** Whether the text begins with the prefix after at most one edit. */
function isNear(prefix: readonly string[], text: readonly string[]): boolean {
  const at = prefix.findIndex((character, place) => character !== text[place]);
  const goesOn = (skipped: number, passed: number): boolean =>
    prefix.slice(at + skipped).every((character, place) => character === text[at + passed + place]);
  return at === -1 || goesOn(1, 0) || goesOn(1, 1) || goesOn(0, 1);
}

describe('suggestions', () => {
  it("answer as the manual's example shows", () => {
    const example = textOf('docs/suggestions.md').split('```')[1].trim();
    const model = new ModuleModel();
    const heard = example
      .match(/^> .*/gm)
      .flatMap((line) => [
        line,
        replyText(model.ask(...splitInline(Buffer.from(line.slice(2))).args)).trimEnd(),
      ]);
    expect(heard.join('\n')).to.equal(example);
  });

  it('are added, ranked and removed', () => {
    new ModuleModel().expect(`
      FT.SUGADD k shirt 4 PAYLOAD p → 1
      FT.SUGADD k Shirt 2 → 2
      FT.SUGADD k shirt 2 INCR → 2
      FT.SUGADD k short 0 → 2
      FT.SUGADD k skirt 0.5 → 3
      TYPE k → trietype0
      FT.SUGGET k SH WITHSCORES WITHPAYLOADS → ["shirt" "3" "p" "Shirt" "1" nil]
      FT.SUGGET k shi FUZZY → ["shirt" "Shirt" "skirt"]
      FT.SUGGET k s TRIM → ["shirt" "Shirt"]
      FT.SUGGET k skirt WITHSCORES → ["skirt" "2147483648"]
      FT.SUGGET k s MAX 1 → ["shirt"]
      FT.SUGDEL k SHIRT → 0
      FT.SUGDEL k shirt → 1
      FT.SUGDEL k skirt → 1
      FT.SUGLEN k → 1
      FT.SUGDEL k Shirt → 1
      EXISTS k → 0
      FT.SUGGET k s → []`);
  });

  it('have doubles and nulls in RESP3', () => {
    const model = new ModuleModel().expect('FT.SUGADD k abcd 3 → 1');
    expect(model.wireOf('FT.SUGGET k a WITHSCORES WITHPAYLOADS', 3)).to.equal('*3 $4 abcd ,1.5 _');
  });

  it('refuse bad arguments, and change nothing', () => {
    new ModuleModel().expect(`
      FT.SUGADD k a inf → 1
      FT.SUGADD k a -inf INCR → ERR invalid score
      FT.SUGADD k b one → ERR invalid score
      FT.SUGADD k b 1 PAYLOAD → Invalid payload: Expected an argument, but none provided
      FT.SUGADD k b 1 MORE → Unknown argument \`MORE\`
      FT.SUGADD k ${'b'.repeat(256)} 1 → LIMIT a suggestion has at most 255 characters and 512 bytes, and no zero byte; nothing was done
      FT._SUGRESTORE k b 1 p c nan p → ERR Bad data format
      FT.SUGGET k a MAX 0 → MAX: Value is outside acceptable bounds
      FT.SUGGET k a MORE → Unrecognized argument: MORE
      FT.SUGGET k ${'b'.repeat(100)} → Invalid query
      FT.SUGGET k ${'b'.repeat(200)} → Invalid query length
      FT.SUGLEN k → 1
      SET s 1 → OK
      FT.SUGLEN s → WRONGTYPE Operation against a key holding the wrong kind of value`);
  });

  it('are folded alike by every version of Node.js, since the folded texts are stored', () => {
    const all = Array.from({ length: 0xd800 }, (_, code) => String.fromCodePoint(code, 0xe000 + code));
    expect(foldedOf(Buffer.from('ÄßΣςЯıＡ'))).to.equal('äsσσяıａ');
    expect(checksum(Buffer.from(foldedOf(Buffer.from(all.join('')))))).to.equal(3_746_227_129);
  });

  it('are found exactly if they begin with the prefix, or with FUZZY nearly so', () => {
    const word = (maxLength: number) => fc.array(fc.constantFrom('a', 'b', 'B', 'é', '😀'), { maxLength });
    const lowered = (characters: readonly string[]) => characters.map((one) => one.toLowerCase());
    const property = fc.property(fc.array(word(5), { maxLength: 40 }), word(4), (words, prefix) => {
      const model = new ModuleModel();
      for (const one of words) model.ask('FT.SUGADD', 'k', one.join(''), 1);
      const found = (...more: string[]) =>
        textsOf(model.ask('FT.SUGGET', 'k', prefix.join(''), 'MAX', 99, ...more));
      const wanted = (matches: (text: string[]) => boolean) => [
        ...new Set(words.filter((one) => one.length > 0 && matches(lowered(one))).map((one) => one.join(''))),
      ];
      expect(found()).to.have.members(wanted((text) => text.join('').startsWith(lowered(prefix).join(''))));
      expect(found('FUZZY')).to.have.members(wanted((text) => isNear(lowered(prefix), text)));
    });
    fc.assert(property);
  });

  it('are ranked across the pages of a large dictionary', () => {
    const model = new ModuleModel();
    const triples = Array.from({ length: 3_000 }, (_, at) => [`w${1_000 + at}`, (at * 7) % 3_000, '']);
    model.ask('FT._SUGRESTORE', 'k', ...triples.flat());
    const best = triples.toSorted((one, other) => Number(other[1]) - Number(one[1])).map(([text]) => text);
    expect(textsOf(model.ask('FT.SUGGET', 'k', 'w', 'MAX', 20))).to.deep.equal(best.slice(0, 20));
    expect(textsOf(model.ask('FT.SUGGET', 'k', 'x2', 'FUZZY', 'MAX', 3))).to.deep.equal(
      best.filter((text) => `${text}`.startsWith('w2')).slice(0, 3),
    );
  });

  it('answer any arguments without an internal error', () => {
    const args = fc.array(
      fc.oneof(fc.constantFrom('INCR', 'PAYLOAD', 'MAX', 'FUZZY', '1', '-inf', ''), fc.string()),
    );
    const model = new ModuleModel();
    const names = fc.constantFrom('FT.SUGADD', 'FT.SUGGET', 'FT.SUGDEL', 'FT._SUGRESTORE');
    fc.assert(fc.property(names, args, (name, more) => void model.ask(name, 'k', 'a', ...more)));
  });
});
