/** Typical jobs of libraries that need search. No job retries anything, and each checks that its searches find all it has written. */
import { createHash } from 'node:crypto';

import { AIMessage } from '@langchain/core/messages';
import { fakeModel } from '@langchain/core/testing';
import { tool } from '@langchain/core/tools';
import { type BaseStore, getStore } from '@langchain/langgraph';
import { createReactAgent } from '@langchain/langgraph/prebuilt';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { RedisVectorStore } from '@langchain/redis';
import { expect } from 'chai';
import type { createClient } from 'redis-4';
import { Repository, Schema } from 'redis-om';

/** These libraries are written for node-redis 4. */
type Client = ReturnType<typeof createClient>;

/** Does one round of a job. Rounds count from 0. */
export type Job = (round: number) => Promise<void>;

const DIMENSIONS = 32;
const TURNS_PER_THREAD = 4;
const RESULTS_MAX = 10_000;

// With these variables, LangChain would send traces to its maker.
for (const name of Object.keys(process.env))
  if (/^LANG(SMITH|CHAIN)_/.test(name)) Reflect.deleteProperty(process.env, name);

const vectorOf = (text: string): number[] =>
  [...createHash('shake256', { outputLength: DIMENSIONS }).update(text).digest()].map((byte) => byte - 128);

const embeddings = {
  embedQuery: async (text: string) => vectorOf(text),
  embedDocuments: async (texts: string[]) => texts.map(vectorOf),
};

const upTo = (round: number): number[] => Array.from({ length: round + 1 }, (_, at) => at);
const textOf = (round: number): string => `invoice ${round}`;

const remember = tool(
  async (text: string) => {
    await getStore()?.put(['memories', 'ada'], text, { text });
    return (await getStore()?.search(['memories'], { query: text, limit: 1 }))?.[0]?.key;
  },
  { name: 'remember', description: 'Saves a fact, and gives the nearest known one' },
);

/** In each turn, an agent resumes its thread, and saves a fact with a tool. */
export async function agentJob(client: Client): Promise<Job> {
  const checkpointer = new RedisSaver(client);
  const store = new RedisStore(client, { index: { dims: DIMENSIONS, embed: embeddings } });
  await store.setup();
  const llm = fakeModel();
  // RedisStore is made for this use, but is not declared as a BaseStore.
  const agent = createReactAgent({
    llm,
    tools: [remember],
    checkpointer,
    store: store as unknown as BaseStore,
  });
  return async (round) => {
    const input = textOf(round);
    llm.respond(
      new AIMessage({ content: '', tool_calls: [{ id: input, name: 'remember', args: { input } }] }),
    );
    llm.respond(new AIMessage('noted'));
    const thread = { configurable: { thread_id: `thread-${Math.floor(round / TURNS_PER_THREAD)}` } };
    const { messages } = await agent.invoke({ messages: [input] }, thread);
    const turns = upTo(round)
      .slice(round - (round % TURNS_PER_THREAD))
      .map(textOf);
    expect(messages.map(({ text }) => text)).to.deep.equal(
      turns.flatMap((text) => [text, '', text, 'noted']),
    );

    // A turn has five checkpoints: the input, the start, the model, the tool, and the model again.
    const steps: unknown[] = [];
    for await (const { metadata } of agent.getStateHistory(thread, { limit: RESULTS_MAX }))
      steps.push(metadata?.step);
    expect(steps).to.have.members([-1, ...upTo(5 * turns.length - 2)]);
    const memories = await store.search(['memories', 'ada'], { limit: RESULTS_MAX });
    expect(memories.map(({ key }) => key)).to.have.members(upTo(round).map(textOf));
  };
}

/** Redis OM saves an order, and marks the one before as paid. */
export async function ordersJob(client: Client): Promise<Job> {
  const schema = new Schema('order', {
    note: { type: 'text' },
    number: { type: 'number', sortable: true },
    isPaid: { type: 'boolean' },
  });
  const orders = new Repository(schema, client);
  await orders.createIndex();
  return async (round) => {
    const open = await orders.search().where('isPaid').is.false().return.all();
    expect(open.map(({ number }) => number)).to.deep.equal(round === 0 ? [] : [round - 1]);
    for (const order of open) await orders.save({ ...order, isPaid: true });
    await orders.save({ note: textOf(round), number: round, isPaid: false });
    const search = orders.search().where('note').matches('invoices').and('number').between(0, round);
    const found = await search.sortAscending('number').return.all({ pageSize: 100 });
    expect(found.map(({ number }) => number)).to.deep.equal(upTo(round));
  };
}

/** LangChain names a new key after `num_docs`, so an index that is behind would make it overwrite a document. */
export async function retrievalJob(redisClient: Client): Promise<Job> {
  const store = new RedisVectorStore(embeddings, { redisClient, indexName: 'passages' });
  return async (round) => {
    await store.addDocuments([{ pageContent: textOf(round), metadata: { round } }]);
    const found = await store.similaritySearch(textOf(round), RESULTS_MAX);
    expect(found[0].pageContent).to.equal(textOf(round));
    expect(found.map(({ metadata }) => metadata['round'])).to.have.members(upTo(round));
  };
}
