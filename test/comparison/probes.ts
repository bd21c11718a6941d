/**
 * Commands whose replies may differ from those of Redis, because chance or the server chooses. Redis says whether they
 * are right.
 */
import { type Answer, type Connection, textsIn, valuesIn } from './connection.ts';
import { shownReply } from './difference.ts';
import { families } from './families.ts';
import type { Pair } from './pair.ts';
import type { Command, Scene, Type } from './scene.ts';

type Probe = (scene: Scene, pair: Pair) => Promise<void>;

const listOf = (items: readonly Answer[]): Answer => ({ sign: '*', items });
const sizeIn = (reply: Answer): Answer =>
  typeof reply === 'string' ? reply.charAt(0) : `:${valuesIn(reply).length}`;

/** As many as Redis chooses, none twice unless that is allowed, and each with what `lookUp` finds for it at Redis. */
const choosing =
  (name: string, lookUp: string, ...option: Command): Probe =>
  async (scene, pair) => {
    const [key, count] = [
      scene.dice.pick(scene.keys),
      scene.dice.oneIn(2) ? scene.few() : Number(scene.many()),
    ];
    const mayRepeat = name !== 'SPOP' && scene.dice.oneIn(2);
    const command = [name, key, `${mayRepeat ? -Math.min(count, scene.size) : count}`, ...option];
    pair.begin('a choice', [command]);
    const ours = await pair.ours.ask(command);
    const theirs = await pair.theirs.ask(name === 'SPOP' ? ['SRANDMEMBER', ...command.slice(1)] : command);
    if (typeof ours === 'string') return pair.expectAlike(command, ours, theirs);
    pair.expectAlike(command, sizeIn(ours), sizeIn(theirs), 'the number of elements of ');
    const values = valuesIn(ours);
    const members = values.filter((_, at) => at % (1 + option.length) === 0).map((value) => value.slice(1));
    if (members.length === 0) return;
    if (!mayRepeat)
      pair.expectAlike(command, `:${new Set(members).size}`, `:${members.length}`, 'different elements in ');
    const said = option.length === 0 ? members.map(() => ':1') : values.filter((_, at) => at % 2 === 1);
    pair.expectAlike(
      command,
      listOf(said),
      await pair.theirs.ask([lookUp, key, ...members]),
      `${lookUp} after `,
    );
    if (name === 'SPOP') await pair.theirs.ask(['SREM', key, ...members]);
  };

/** The rows of all pages, each once, and sorted. */
async function scanned(connection: Connection, head: Command, options: Command): Promise<Answer> {
  const width = head[0] === 'HSCAN' || head[0] === 'ZSCAN' ? 2 : 1;
  const rows = new Map<string, readonly string[]>();
  let cursor = '0';
  do {
    const page = await connection.ask([...head, cursor, ...options]);
    if (typeof page === 'string') return page;
    const [next = '$0', ...values] = valuesIn(page);
    for (let at = 0; at < values.length; at += width)
      rows.set(values[at] ?? '', values.slice(at, at + width));
    cursor = next.slice(1);
  } while (cursor !== '0');
  return listOf([...rows.keys()].sort().flatMap((name) => rows.get(name) ?? []));
}

const scanning =
  (name: string): Probe =>
  async (scene, pair) => {
    const head = name === 'SCAN' ? [name] : [name, scene.key()];
    const count = Math.ceil(scene.size / scene.dice.upTo(50));
    const options = ['COUNT', `${count}`, ...scene.dice.maybe('MATCH', '*1')];
    const command = [...head, '0', ...options];
    pair.begin('a scan', [command]);
    const [ours, theirs] = await Promise.all([
      scanned(pair.ours, head, options),
      scanned(pair.theirs, head, options),
    ]);
    pair.expectAlike(command, ours, theirs, 'all pages of ');
  };

/** The RDB type of a hash whose fields expire, in Redis and Piazza. Valkey has a type of its own, and refuses this one. */
const HASH_WITH_TIMES = 24;

/** Each restores what the other has dumped. */
const dumping: Probe = async (scene, pair) => {
  const key = (): string => (scene.type === 'string' ? scene.member() : scene.dice.pick(scene.keys));
  const [dump, target] = [['DUMP', key()], key()];
  pair.begin('a dump', [dump]);
  const [ours, theirs] = await Promise.all([pair.ours.ask(dump), pair.theirs.ask(dump)]);
  const [[fromOurs], [fromTheirs]] = [textsIn(ours), textsIn(theirs)];
  if (fromOurs === undefined || fromTheirs === undefined) return pair.expectAlike(dump, ours, theirs);
  const restore = (payload: string): Command => ['RESTORE', target, '0', payload, 'REPLACE'];
  const restored = await Promise.all([
    pair.ours.ask(restore(fromTheirs)),
    pair.theirs.ask(restore(fromOurs.charCodeAt(0) === HASH_WITH_TIMES ? fromTheirs : fromOurs)),
  ]);
  if (restored.some((reply) => reply !== '+OK'))
    throw new Error(
      `RESTORE of the other's dump\n  Piazza: ${shownReply(restored[0])}\n  Redis:  ${shownReply(restored[1])}`,
    );
  await pair.pipeline([families[scene.type].contents(target)]);
};

/** Of many keys only some, so that it stays quick. */
const listing: Probe = ({ size }, pair) => pair.pipeline([['KEYS', size < 50_000 ? '*' : '*11']]);

export const probes: Readonly<Record<Type, readonly Probe[]>> = {
  list: [dumping],
  stream: [dumping],
  hash: [dumping, scanning('HSCAN'), choosing('HRANDFIELD', 'HMGET', 'WITHVALUES')],
  set: [dumping, scanning('SSCAN'), choosing('SRANDMEMBER', 'SMISMEMBER'), choosing('SPOP', 'SMISMEMBER')],
  zset: [dumping, scanning('ZSCAN'), choosing('ZRANDMEMBER', 'ZMSCORE', 'WITHSCORES')],
  string: [dumping, scanning('SCAN'), listing],
};
