/** FT.EXPLAIN and FT.EXPLAINCLI. They need only the schema, so they wait for no build, and run at a ring's partition 0. */
import { Simple } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { planLinesOf } from '../explanation/plan-text.ts';
import { parseSearch } from '../results/search-request.ts';
import type { Call, SearchCommand } from './call.ts';
import { settingsOf } from './config.ts';
import { queried } from './target.ts';

function planOf(call: Call): Buffer {
  const request = parseSearch(call.args, queried(call).schema, settingsOf(call));
  return bytesOfText(`${planLinesOf(request).join('\n')}\n`);
}

export const ftExplain: SearchCommand = planOf;

/** The lines are simple strings, which must not contain a carriage return. */
export const ftExplainCli: SearchCommand = (call) =>
  planOf(call)
    .toString()
    .replaceAll('\r', String.raw`\r`)
    .split('\n')
    .map((line) => new Simple(line));
