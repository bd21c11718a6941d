/** Conversations that begin with the same lines, and show the elements of a search's reply. */
import { Listing, replyIn } from '../../../../src/common/reply.ts';
import { expectTalk } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';

export function talk(setup: string, lines: string): void {
  const model = searchModel();
  const answer = model.answer.bind(model);
  model.answer = (args) => {
    const reply = replyIn(2, answer(args));
    return reply instanceof Listing ? reply.elements : reply;
  };
  expectTalk(setup + lines, model);
}
