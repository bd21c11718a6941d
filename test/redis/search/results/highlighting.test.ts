import { talk } from './talk.ts';

const LONG = 'one two owl six ten red tan sky sea oak elm ash fir owl  fox yew fig nut';

const word = (text: string): string => text.replaceAll(' ', '\\x20');

const SETUP = `
  FT.CREATE i LANGUAGE_FIELD language SCHEMA t TEXT u TEXT NOSTEM g TAG → OK
  HSET a t ${word('Boats, and a boat')} u boats/boat g boat → 3
  HSET b t ${word(LONG)} u Birds g wood,night → 3
  HSET c t Kindern language german → 2`;

describe('HIGHLIGHT and SUMMARIZE', () => {
  it('mark words, stems and expansions in text fields', () => {
    talk(
      SETUP,
      `
      FT.SEARCH i boat HIGHLIGHT → [1 "a" {t:"<b>Boats</b>, and a <b>boat</b>" u:"boats/<b>boat</b>" g:"boat"}]
      FT.SEARCH i boa* HIGHLIGHT FIELDS 1 u TAGS ( ) → [1 "a" {t:"Boats, and a boat" u:"(boats)/(boat)" g:"boat"}]
      FT.SEARCH i kinder LANGUAGE german HIGHLIGHT → [1 "c" {t:"<b>Kindern</b>"}]`,
    );
  });

  it('keep the best fragments in the order of the text', () => {
    talk(
      SETUP,
      `
      FT.SEARCH i owl|fox RETURN 1 t SUMMARIZE LEN 2 → [1 "b" {t:"two owl six... fir owl fox yew... "}]
      FT.SEARCH i owl|fox RETURN 1 t SUMMARIZE LEN 0 FRAGS 1 SEPARATOR ; HIGHLIGHT TAGS ( ) → [1 "b" {t:"(owl) (fox);"}]`,
    );
  });

  it('show the beginning of a text without a match', () => {
    talk(
      SETUP,
      `
      FT.SEARCH i @g:{wood} SUMMARIZE LEN 2 FRAGS 1 → [1 "b" {t:"one two owl six" u:"Birds" g:"wood,night"}]`,
    );
  });

  it('refuse tags that would make a text huge', () => {
    talk(
      SETUP,
      `
      HSET d t ${'z,'.repeat(1_000)} → 1
      FT.SEARCH i z HIGHLIGHT TAGS ${'('.repeat(70_000)} ) → LIMIT a highlighted text has at most 64 MiB; nothing was done`,
    );
  });

  it('refuse wrong options', () => {
    talk(
      SETUP,
      `
      FT.SEARCH i boat HIGHLIGHT TAGS ( → Bad arguments for HIGHLIGHT
      FT.SEARCH i boat SUMMARIZE FIELDS 1 x → No such property \`x\`
      FT.CREATE plain NOHL SCHEMA t TEXT → OK
      FT.SEARCH plain boat HIGHLIGHT → Cannot use highlight/summarize because NOOFSETS was specified at index level`,
    );
  });
});
