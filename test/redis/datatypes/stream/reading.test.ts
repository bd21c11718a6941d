import { stamp } from '../../../../src/common/time.ts';
import { argsOf, expectTalk } from '../model.ts';
import { filled } from './streams.ts';

describe('XREADGROUP with CLAIM', () => {
  it('gives what has been idle longest, then new entries, and forgets deleted ones', () => {
    const model = filled(5);
    const lines = [
      'XGROUP CREATE s g 0',
      'XREADGROUP GROUP g ann COUNT 3 STREAMS s >',
      'XCLAIM s g ann 0 1',
      'XDEL s 2',
    ];
    for (const line of lines) Object.assign(model, { now: stamp(model.now + 100) }).answer(argsOf(line));
    expectTalk(
      `XREADGROUP GROUP g bob CLAIM 100 COUNT 3 STREAMS s > → {s:[["3-0" ["f" "v"] 200 1] ["1-0" ["f" "v"] 100 2] ["4-0" ["f" "v"] 0 0]]}
       XPENDING s g → [3 "1-0" "4-0" [["bob" "3"]]]
       XREADGROUP GROUP g ann CLAIM 0 COUNT 1 NOACK STREAMS s > → {s:[["1-0" ["f" "v"] 0 3]]}
       XREADGROUP GROUP g ann CLAIM 0 STREAMS s 0 → {s:[["1-0" ["f" "v"]]]}`,
      model,
    );
  });
});
