import { expect } from 'chai';
import fc from 'fast-check';

import { isSound, soundOf } from '../../../../src/redis/search/text/sounds.ts';
import { talk } from '../results/talk.ts';

describe('PHONETIC', () => {
  it('finds words by their sounds, in the fields that have it', () => {
    talk(
      '',
      `FT.CREATE i SCHEMA t TEXT PHONETIC dm:de → Matcher Format: PHONETIC takes dm:en, dm:fr, dm:pt or dm:es
       FT.CREATE i SCHEMA t TEXT PHONETIC dm:en SORTABLE u TEXT → OK
       HSET 1 t John\\x202015 → 1
       HSET 2 t jon u philip → 2
       FT.SEARCH i jon NOCONTENT → [2 "2" "1"]
       FT.SEARCH i @t:(joan\\x202015) HIGHLIGHT → [1 "1" {t:"<b>John</b> <b>2015</b>"}]
       FT.SEARCH i filip → [0]
       FT.SEARCH i 04 → [0]
       FT.SEARCH i %%%x%%% NOCONTENT → [1 "2"]
       FT.SEARCH i jon=>{$phonetic:false} NOCONTENT → [1 "2"]
       FT.SEARCH i (jon\\x202015)=>{$phonetic:false} → [0]
       FT.SEARCH i @u:nobody=>{$phonetic:false} → [0]
       FT.SEARCH i @u:filip=>{$phonetic:true} → field does not support phonetics`,
    );
  });

  it('gives any word a short sound, or none', () => {
    expect(soundOf('international')).to.equal('<ANTR');
    const letters = fc.string({ unit: fc.constantFrom(...'abcdeghijklmnprstuwxyzçñß1 ') });
    fc.assert(
      fc.property(fc.oneof(letters, fc.string({ unit: 'binary' })), (word) => {
        expect(isSound(soundOf(Buffer.from(word).toString('latin1')) ?? '<A')).to.equal(true);
      }),
    );
  });
});
