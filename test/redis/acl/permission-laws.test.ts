/**
 * Users with narrow rights send random commands, alone and from a script. Their keys are often named like the command's
 * own options, which is where the permission check and the command could parse differently.
 */
import { expect } from 'chai';

import { isHidden, type Key, nameOf } from '../../../src/common/ids.ts';
import { Failure } from '../../../src/common/reply.ts';
import { prng } from '../../../src/common/util/prng.ts';
import { refusalOf } from '../../../src/redis/acl/permission.ts';
import { openUsers, withUser } from '../../../src/redis/acl/users.ts';
import { checkCommand, keysOf } from '../../../src/redis/commands/check.ts';
import { runOf } from '../../../src/redis/commands/registry.ts';
import { WriteSet } from '../../../src/redis/keyspace/write-set.ts';
import { formsOf, rows, SEEDS } from '../../support/largest/forms.ts';
import { withSeeds } from '../../support/seeds.ts';
import { argsOf, Model } from '../datatypes/model.ts';
import { type Draw, drawFrom, randomCommands } from '../datatypes/random-commands.ts';
import { randomRedis8Commands } from '../datatypes/random-redis-8.ts';

type Words = readonly string[];
type WatchedModel = Model & { readonly found: Set<Key> };
type Rights = ReadonlyMap<string, 'R' | 'W' | 'RW'>;

const SAMPLES = 6_000;
const TRIES = 20_000;

const SCRIPT = ['EVAL', 'return redis.pcall(unpack(ARGV))', '0'];

const bytesOf = (words: Words): readonly Buffer[] => words.map((word) => Buffer.from(word, 'latin1'));
const wordsOf = (args: readonly Buffer[]): Words => args.map((arg) => arg.toString('latin1'));

function keysIn(words: Words): Words {
  const checked = checkCommand(bytesOf(words));
  return checked instanceof Failure ? [] : keysOf(checked.spec, bytesOf(words));
}

/** A model that notes the keys which are looked up. */
function watchedModel(): WatchedModel {
  const model = new Model();
  const found = new Set<Key>();
  const find = (key: Key): ReturnType<Model['find']> => {
    found.add(key);
    return model.entries.get(key);
  };
  return Object.assign(model, { found, find });
}

/** Valid commands on keys, by their name. */
function samplesOf(seed: number): ReadonlyMap<string, Words[]> {
  const sources = [randomCommands(prng(seed), false), randomRedis8Commands(prng(seed))];
  const random = Array.from({ length: SAMPLES }, (_, at) => wordsOf(sources[Number(at % 8 === 0)].next()));
  const forms = rows
    .filter((spec) => runOf(spec) !== undefined && !['search', 'scripting'].includes(spec.group))
    .flatMap(formsOf)
    .map((form) =>
      form
        .replace(/[[\]]/g, '')
        .replace(/\bN\b|[#@]/g, '1')
        .split(' '),
    );
  const samples = new Map<string, Words[]>();
  for (const words of [...random, ...forms].filter((one) => keysIn(one).length > 0)) {
    const name = words[0].toLowerCase();
    samples.set(name, [...(samples.get(name) ?? []), words]);
  }
  return samples;
}

/** What the samples of one command are made of. */
interface Syntax {
  readonly samples: readonly Words[];
  readonly options: Words;
  /** The options that are followed by a key. */
  readonly keyOptions: Words;
}

function syntaxOf(samples: readonly Words[]): Syntax {
  const [options, keyOptions] = [new Set<string>(), new Set<string>()];
  for (const words of samples) {
    const keys = keysIn(words);
    for (const [at, word] of words.entries()) {
      if (at === 0 || keys.includes(word) || !/^[a-z]{2,16}$/i.test(word)) continue;
      options.add(word.toLowerCase());
      if (keys.includes(words[at + 1])) keyOptions.add(word.toLowerCase());
    }
  }
  return { samples, options: ['key', ...options], keyOptions: [...keyOptions] };
}

/** A sample with further options. Some keys get the names of options, with a copy of their value. */
function commandOf({ pick, chance, some }: Draw, syntax: Syntax, model: Model): Words {
  const { samples, options, keyOptions } = syntax;
  const [name, ...args] = pick(samples);
  const keys = keysIn([name, ...args]);
  const renamed = args.map((word) => {
    if (!keys.includes(word) || chance(50)) return word;
    const option = pick(options);
    model.answer(bytesOf(['COPY', word, option, 'REPLACE']));
    return option;
  });
  const more = (): Words =>
    keyOptions.length > 0 && chance(70)
      ? [pick(keyOptions), pick(options)]
      : pick(samples).slice(-pick([1, 2, 3]));
  return [name, ...renamed, ...(chance(60) ? wordsOf(some(() => bytesOf(more()), 3)) : [])];
}

/** Mostly the keys that the check finds, so that many commands pass it. */
function rightsFor({ pick }: Draw, words: Words): Rights {
  const checked = keysIn(words);
  const rightTo = (name: string) =>
    pick(
      checked.includes(name)
        ? (['R', 'W', 'RW', 'RW', 'RW', 'RW'] as const)
        : (['', '', '', 'R', 'RW'] as const),
    );
  const names = new Set(words.slice(1).filter((word) => /^[\w.-]+$/.test(word)));
  return new Map(
    [...names].map((name) => [name, rightTo(name)] as const).filter(([, right]) => right !== ''),
  );
}

/** Runs the command if the user may, and returns what it has done beyond the user's rights. */
function breachesOf(model: WatchedModel, words: Words, rights: Rights): Words | undefined {
  const rules = ['on', '+@all', ...[...rights].map(([name, right]) => `%${right}~${name}`)];
  const user = withUser(openUsers, 'u', rules, { hash: (password) => password }).get('u');
  const args = bytesOf(words);
  const checked = checkCommand(args);
  if (checked instanceof Failure) return undefined;
  const run = runOf(checked.spec);
  if (run === undefined || refusalOf(user, checked.spec, args, { database: 0, databases: 16 }))
    return undefined;
  model.found.clear();
  model.evaluate(run, args, new WriteSet(model, 0, user));
  const namesOf = (keys: Iterable<Key>): Words => [...keys].filter((key) => !isHidden(key)).map(nameOf);
  // As in Redis, the right to read a stream lets XREADGROUP move its group on.
  const isConsuming = words.some((word) => /^xreadgroup$/i.test(word));
  const changed = isConsuming ? [] : namesOf(model.effects.map(({ key }) => key));
  return [
    ...namesOf(model.found).flatMap((name) => (rights.has(name) ? [] : `reads ${name}`)),
    ...changed.flatMap((name) => (rights.get(name)?.includes('W') ? [] : `changes ${name}`)),
  ];
}

withSeeds('narrow rights', (seed) => {
  it('lets no command read or change a key outside the rights of its user', () => {
    const draw = drawFrom(prng(seed));
    const syntaxes = new Map([...samplesOf(seed)].map(([name, samples]) => [name, syntaxOf(samples)]));
    const all = [...syntaxes.keys()];
    // Commands whose keys stand among their options get as many tries as all others together.
    const parsed = all.filter(
      (name) => syntaxes.get(name).keyOptions.length > 0 && syntaxes.get(name).options.length > 5,
    );
    const filling = [...SEEDS.filter((line) => !line.startsWith('FT.CREATE')), 'RPUSH l1 1', 'RPUSH l2 2'];
    const model = watchedModel();
    const allowed = new Set<string>();
    for (let tried = 0; tried < TRIES; tried += 1) {
      if (tried % 200 === 0) model.entries.clear();
      if (tried % 200 === 0) for (const line of filling) model.answer(argsOf(line));
      const name = draw.pick(draw.chance(50) ? parsed : all);
      const words = commandOf(draw, syntaxes.get(name), model);
      const rights = rightsFor(draw, words);
      const breaches = breachesOf(model, draw.chance(10) ? [...SCRIPT, ...words] : words, rights);
      // A compaction rule passes on the rights of its creator, who needs both keys.
      if (name === 'ts.createrule') model.answer(bytesOf(['TS.DELETERULE', ...words.slice(1, 3)]));
      if (breaches !== undefined) allowed.add(name);
      if (breaches?.length > 0)
        expect.fail(`${words.join(' ')} ${breaches.join(', ')}, with ${[...rights].join(' ')}`);
    }
    expect(all.filter((name) => !allowed.has(name))).to.deep.equal([]);
  });
});
