import { expect } from 'chai';
import fc from 'fast-check';

import { Pacer } from '../../../../src/redis/search/expressions/pacer.ts';
import { evaluatorOf } from '../../../../src/redis/search/expressions/evaluation.ts';
import { parseExpression } from '../../../../src/redis/search/expressions/parser.ts';
import { replyOf, type Value } from '../../../../src/redis/search/expressions/value.ts';
import { textOf } from '../../datatypes/model.ts';

const evaluated = (source: string, values: Record<string, Value> = {}): Value =>
  evaluatorOf(parseExpression(source), {
    pacer: new Pacer(undefined),
    readerOf: (name) => () => values[name],
    termsReader: () => () => [],
  })(undefined);

function expectValues(lines: string): void {
  for (const line of lines.trim().split('\n')) {
    const [source = '', value] = line.split(' → ');
    expect(textOf(replyOf(evaluated(source))), source).to.equal(value);
  }
}

describe('expressions', () => {
  it('compute with numbers, and with strings that spell one', () => {
    expectValues(`
      1 + 2 * "3" → "7"
      2 * 3 ^ 2 → "18"
      2 ^ 3 ^ 2 → "512"
      (1)-.5 → "0.5"
      2*-.5 → "-1"
      2 / 3 → "0.666666666667"
      2 ^ 62 → "4611686018427387904"
      2 ^ 64 → "1.84467440737e+19"
      1 / 0 → "nan"
      -7.9 % 4 → "-3"
      floor(log2(sqrt(abs(-70)))) → "3"
      geodistance("0,0", 0, 1) → "111226.3"
    `);
  });

  it('compare, and evaluate only what decides', () => {
    expectValues(`
      "10" < "9" → "1"
      "10" < 9 → "0"
      "ten" != 10 → "1"
      NULL < -inf → "1"
      1 || 1 && 0 → "1"
      !exists(@absent) || @absent > 1 → "1"
      case("", @absent, "else") → "else"
    `);
  });

  it('work on the bytes of strings', () => {
    expectValues(`
      upper("café") → "CAFé"
      lower(1) → nil
      substr("harbour", -4, -1) → "bou"
      format("%s%% of %s", 12.5, NULL) → "12.5% of (null)"
      split(" a b ,, c") → ["a b" "c"]
      split("-a;b-|c", ";|", "-") → ["a" "b" "c"]
      startswith(to_str(120), "12") + strlen("ab") → "3"
    `);
  });

  it('count overlapping occurrences', () => {
    fc.assert(
      fc.property(fc.stringMatching(/^[ab]{0,30}$/), fc.stringMatching(/^[ab]{0,4}$/), (text, part) => {
        expect(evaluated('contains(@text, @part)', { text, part })).to.equal(
          text.match(new RegExp(`(?=${part})`, 'g'))?.length ?? 0,
        );
      }),
    );
  });

  it('round, write and read times', () => {
    expectValues(`
      timefmt(month(1709210096)) → "2024-02-01T00:00:00Z"
      timefmt(hour(1709210096), "%-I %p, %^b %e, day %j") → "12 PM, FEB 29, day 060"
      timefmt(1609459200, "%G-W%V-%u") → "2020-W53-5"
      day(-1) → nil
      parsetime("2 january 70, 1 pm", "%d %B %y, %I %p") → "133200"
      parsetime("2024-13-01", "%F") → nil
    `);
  });

  it('have the calendar of `Date`', () => {
    const formats = fc.constantFrom('%c', '%Y%m%d%H%M%S', '%Y %j %r', '%Y %U %a %T', '%C%y %W %u %T');
    fc.assert(
      fc.property(fc.integer({ min: -3e10, max: 2e11 }), formats, (time, format) => {
        expect(evaluated('timefmt(@time, "%a, %d %b %Y %T %Z")', { time })).to.equal(
          new Date(time * 1000).toUTCString(),
        );
        expect(evaluated('parsetime(timefmt(@time, @format), @format)', { time, format })).to.equal(time);
      }),
    );
  });

  it('fail for what they cannot convert or find', () => {
    expect(() => evaluated('"x" + 1')).to.throw('Could not convert value to a number');
    expect(() => evaluated('"x" < 1')).to.throw("Error converting string 'x' to number");
    expect(() => evaluated('@absent')).to.throw('consider using EXISTS if applicable for absent');
    expect(() => evaluated('format("%s")')).to.throw('Not enough arguments for format');
  });

  it('take ten thousand alternatives', () => {
    expect(
      evaluated(Array.from({ length: 10_000 }, (_, id) => `@id==${id}`).join('||'), { id: 9_999 }),
    ).to.equal(1);
  });

  it('refuse to build a string without bound', () => {
    const source = `format("${'%s'.repeat(1000)}"${',@text'.repeat(1000)})`;
    expect(() => evaluated(source, { text: 'x'.repeat(1 << 20) })).to.throw(/^LIMIT/);
  });
});
