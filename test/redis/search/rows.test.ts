import { expect } from 'chai';

import { replyText } from '../../../src/cli/format/reply-text.ts';
import { decodeReply } from '../../../src/redis/resp/decoder.ts';
import { splitInline } from '../../../src/redis/resp/inline.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { textOf } from '../../support/source-tree.ts';
import { searchModel } from './model.ts';

describe('the commands of search', () => {
  it("answer as the manual's example shows", () => {
    const example = textOf('docs/search.md').split('```')[1].trim();
    const model = searchModel();
    const heard = example.match(/^> .*/gm).flatMap((line) => {
      const reply = model.answer(splitInline(Buffer.from(line.slice(2))).args);
      return [line, replyText(decodeReply(encodeReply(reply, 2))).trimEnd()];
    });
    expect(heard.join('\n')).to.equal(example);
  });
});
