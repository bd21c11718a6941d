import { expect } from 'chai';

import { replyText } from '../../../src/cli/format/reply-text.ts';
import { decodeReply } from '../../../src/redis/resp/decoder.ts';
import { splitInline } from '../../../src/redis/resp/inline.ts';
import { encodeReply } from '../../../src/redis/resp/writer.ts';
import { textOf } from '../../support/source-tree.ts';
import { searchModel } from './model.ts';

describe('the commands of search', () => {
  it("answer as the manual's examples show", () => {
    const example = textOf('docs/search.md')
      .split('```')
      .filter((block) => block.startsWith('\n> '))
      .map((block) => block.trim())
      .join('\n');
    const model = searchModel();
    const heard = example.match(/^> .*/gm).flatMap((line) => {
      const reply = model.answer(splitInline(Buffer.from(line.slice(2))).args);
      return [line, replyText(decodeReply(encodeReply(reply, 2))).trimEnd()];
    });
    expect(heard.join('\n')).to.equal(example);
  });

  it("find what the manual's table of queries says", () => {
    const model = searchModel();
    const ask = (...args) => decodeReply(encodeReply(model.answer(args.map((arg) => Buffer.from(arg))), 2));
    const vector = (...values) => Buffer.from(new Float32Array(values).buffer);
    const schema =
      'name TEXT color TAG price NUMERIC shop GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2';
    ask('FT.CREATE', 'i', 'SCHEMA', ...schema.split(' '));
    ask(
      'HSET',
      '1',
      'name',
      'running shoe',
      'color',
      'Red',
      'price',
      '80',
      'shop',
      '13.4,52.52',
      'v',
      vector(0, 1),
    );
    ask('HSET', '2', 'name', 'shoe bag', 'color', 'dark blue', 'price', '15', 'v', vector(3, 0));
    ask('HSET', '3', 'name', 'rain coat', 'color', 'red', 'price', '120');
    const rows = [...textOf('docs/search.md').matchAll(/^\| `(.+?)` \| .* \| ([1-3 ]+) \|$/gm)];
    expect(rows.length).to.be.above(15);
    for (const [, query, keys] of rows) {
      const options = ['NOCONTENT', 'PARAMS', '2', 'q', vector(0, 0), 'DIALECT', '2'];
      const reply = ask('FT.SEARCH', 'i', query.replaceAll('\\|', '|'), ...options);
      expect(reply.slice(1).map(String).sort().join(' '), query).to.equal(keys);
    }
  });
});
