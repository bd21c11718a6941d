/**
 * Sends the commands of both generators to Redis 7, Redis 8 and Valkey 9 while a move follows, and compares all keys after each seed.
 * Now and then the client or an owner is killed. It ends with status 1 at the first difference, or if the move stops.
 *
 *   node --import tsx test/comparison/moving.ts [SECONDS FOR EACH SERVER] [FIRST SEED] [PARTITIONS] [ONLY SERVER 0, 1 OR 2]
 */
import { join } from 'node:path';

import { prng } from '../../src/common/util/prng.ts';
import { randomCommands } from '../redis/datatypes/random-commands.ts';
import { OldRedis } from '../support/moving/old-redis.ts';
import { runClient, startClient } from '../support/moving/trial.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import type { Program } from '../support/processes/program.ts';
import { redis7, redis8, valkey9 } from '../support/processes/real-redis.ts';
import { times } from './dice.ts';
import { commandsOf, LATER_FORMS, write } from './random-writes.ts';
import { type Command, Scene } from './scene.ts';

const [seconds = 600, firstSeed = 1, partitions = 1, only] = process.argv.slice(2).map(Number);

const KILL_EVERY = 4;

/** They would wait for ever, or make the move begin anew. */
const LEFT_OUT = /^(b[lrz]\w*(pop|move)\w*|flush\w+|swapdb)$/i;

function commandsFor(seed: number): readonly Command[] {
  const random = randomCommands(prng(seed));
  const short = times(2_000, () => random.next().map((arg) => arg.toString('latin1')));
  return [...commandsOf(new Scene(seed, { sizeMax: 1_000 })), ...LATER_FORMS, ...short].filter(
    ([name = '', ...args]) => !LEFT_OUT.test(name) && !args.some((arg) => /^block$/i.test(arg)),
  );
}

async function follow(old: OldRedis, cluster: ClusterProcesses): Promise<string> {
  const { port } = cluster.ports;
  const starts: Program[] = [];
  const start = (): Promise<string> => {
    const program = startClient(
      port,
      'move-in',
      '--dir',
      join(cluster.dir, 'spool'),
      ...old.optionsAs('from'),
    );
    starts.unshift(program);
    return program.line('caught up');
  };
  let [seed, commands] = [firstSeed, 0];
  try {
    await start();
    for (const endMs = performance.now() + 1_000 * seconds; performance.now() < endMs; seed += 1) {
      const sent = commandsFor(seed);
      commands += sent.length;
      await write(old.first, sent);
      if (seed % KILL_EVERY === 0) await starts[0]?.kill().then(start);
      if (seed % (3 * KILL_EVERY) === 1)
        await cluster.kill((await cluster.where('a')).owner.id).then(() => cluster.startAll());
      const { status, out, err } = await runClient(port, 'compare', ...old.optionsAs('with'));
      if (status !== 0 || !err.endsWith('none differs\n') || starts[0]?.isOver === true)
        throw new Error(`seed ${seed}: ${out}${err}${starts[0]?.tail}`);
    }
    return `${seed - firstSeed} seeds, ${commands} commands, ${starts.length - 1} kills of the client: none differs`;
  } finally {
    const said = starts
      .flatMap(({ lines }) => lines)
      .filter((line) => /^(copying keys.* Piazza|beginning)/.test(line));
    console.log([...new Set(said)].join('\n'));
    await Promise.all(starts.map((one) => one.kill()));
  }
}

for (const { name, program } of [redis7(), redis8(), valkey9()].filter((_, at) => at === (only ?? at))) {
  if (program === undefined) throw new Error(`${name} is not installed`);
  const cluster = await ClusterProcesses.start({
    slaves: 3,
    coordination: ['--partitions', `${partitions}`],
  });
  const old = await OldRedis.start({ program });
  try {
    console.log(`${name}: ${await follow(old, cluster)}`);
  } catch (error) {
    console.error(name, error);
    process.exitCode = 1;
  } finally {
    old.stop();
    await cluster.end();
  }
}
