import { expect } from 'chai';

import { Double, Listing, Pairs, type Reply } from '../../../../src/common/reply.ts';
import { CommandError } from '../../../../src/redis/keyspace/command-error.ts';
import { encodeReply, weightOf } from '../../../../src/redis/resp/writer.ts';
import { ResultList } from '../../../../src/redis/search/results/replies.ts';
import { argsOf } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';
import { accountOf, forSeeds, upTo } from '../structures/scopes.ts';

/** The encoded lines, without the lengths of strings. */
const linesOf = (reply: Reply, protocol: 2 | 3): string =>
  encodeReply(reply, protocol)
    .toString()
    .replace(/\$\d+\r\n/g, '')
    .replaceAll('\r\n', ' ')
    .trim();

/** The reply as a script reads it. */
function withElements(reply: Reply): Reply {
  if (reply instanceof Listing) return reply.elements;
  return reply instanceof Pairs
    ? new Pairs(reply.entries.map(([name, value]) => [name, withElements(value)]))
    : reply;
}

function replyTo(options: string): Reply {
  const model = searchModel();
  model.answer(argsOf('FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC'));
  model.answer(argsOf('JSON.SET a $ {"n":1,"o":{"k":[0.5,"x",null]}}'));
  return model.answer(argsOf(`FT.SEARCH i * ${options}`));
}

describe('the reply to a query', () => {
  it('is a flat list in RESP2, and maps in RESP3', () => {
    const reply = replyTo('WITHSCORES SCORER DOCSCORE RETURN 1 n');
    expect(linesOf(reply, 2)).to.equal('*4 :1 a 1 *2 n 1');
    expect(linesOf(reply, 3)).to.equal(
      '%5 attributes *0 format +STRING results *1 %4 id a score ,1 extra_attributes %1 n 1 values *0 total_results :1 warning *0',
    );
  });

  it('has the types of RESP3 with FORMAT EXPAND', () => {
    const reply = replyTo('FORMAT EXPAND RETURN 2 n $.o');
    expect(linesOf(reply, 3)).to.include('%2 n *1 :1 $.o *1 %1 k *3 ,0.5 x _ values');
    expect(linesOf(reply, 2)).to.equal('-EXPAND format is only supported with RESP3');
  });

  it('is the same for scripts as for clients, and no longer than its weight', () => {
    forSeeds(40, (draw) => {
      const text = (): Buffer => Buffer.alloc(draw(2 ** draw(14)), draw(256));
      const attributes = (): Reply[] =>
        upTo(draw(8)).flatMap(() => [text(), draw(9) > 0 ? text() : undefined]);
      const list = new ResultList(['id', 'score'], accountOf());
      for (const score of upTo(draw(5)))
        list.add([text(), new Double(score)], draw(4) > 0 ? attributes() : undefined);
      const reply = list.reply({ total: 7, warnings: ['cut'], isExpanded: false });
      for (const protocol of [2, 3] as const) {
        const bytes = encodeReply(reply, protocol);
        expect(bytes.equals(encodeReply(withElements(reply.in(protocol)), protocol))).to.equal(true);
        expect(bytes.length).to.be.at.most(weightOf(reply));
      }
    });
  });

  it('is refused when the memory of search is exhausted', () => {
    const list = new ResultList([], accountOf(10_000));
    const add = (): void => list.add([], [Buffer.from('v'), Buffer.alloc(6_000)]);
    add();
    expect(add).to.throw(CommandError);
  });
});
