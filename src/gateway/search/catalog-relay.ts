/** Reads the catalog in partition 0, and sends it to all slaves, when one of them asks for that (protocol, Q21). */
import { OK, type Reply } from '../../common/reply.ts';
import { encoded } from '../../common/wire/layout.ts';
import { until } from '../../common/task.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { SEARCH_MESSAGE } from '../../redis/search/ring/messages.ts';
import { NO_CLIENT } from '../commands/forwarded-waits.ts';
import { ask, catalogOf, type SearchGateway, type Sender } from './context.ts';
import { type SearchTask, runInSlices } from './search-task.ts';

/** A failure is not reported, since slaves ask again, and no search depends on the relay. */
export class CatalogRelay {
  readonly #sender: Sender;
  #isRunning = false;
  #isDue = false;

  constructor(gateway: SearchGateway) {
    this.#sender = { gateway, client: NO_CLIENT };
  }

  request(): void {
    this.#isDue = this.#isRunning;
    if (this.#isRunning) return;
    this.#isRunning = true;
    runInSlices(relay(this.#sender), {
      clock: this.#sender.gateway.clock,
      sliceTimer: () => () => false,
      stopper: () => undefined,
      end: () => {
        this.#isRunning = false;
        if (this.#isDue) this.request();
      },
    });
  }
}

function* relay(sender: Sender): SearchTask<Reply> {
  const catalog = yield* catalogOf(sender);
  const bytes = encodeCommand([
    'PIAZZA',
    'SEARCHPART',
    encoded(SEARCH_MESSAGE, { kind: 'catalog', catalog }),
  ]);
  const slaves = [...(sender.gateway.view()?.slaves ?? [])].filter(([, { stage }]) => stage !== 'dead');
  let left = slaves.length;
  if (left > 0)
    yield* until((resume) => {
      for (const [slave] of slaves)
        ask(sender, { kind: 'part', slave, bytes }, () => ((left -= 1) === 0 ? resume() : undefined));
    });
  return OK;
}
