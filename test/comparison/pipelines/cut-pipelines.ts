/**
 * Sends one client's random pipelines to Valkey whole, and to Piazza in pieces that are cut at any byte. The replies must be
 * the same bytes.
 */
import type { Address } from '../../../src/common/address.ts';
import { RawConnection } from '../../support/clients/raw-connection.ts';
import { connected } from '../../support/processes/real-redis.ts';
import { Dice, times } from '../dice.ts';
import { shownCommand } from '../difference.ts';
import type { Command } from '../scene.ts';
import { Conversation, type Sent } from './conversation.ts';

const CUTS_MAX = 8;
const [COMMANDS_SHOWN, CHARACTERS_SHOWN] = [12, 80];

function wireOf(command: Command, dice: Dice): string {
  const isInline = dice.oneIn(20) && command.every((arg) => /^[\w:.-]{1,100}$/.test(arg));
  if (isInline) return `${command.join(' ')}\r\n`;
  return `*${command.length}\r\n${command.map((arg) => `$${arg.length}\r\n${arg}\r\n`).join('')}`;
}

/** Each command is as likely to be cut, and often near its beginning or its end. A few bytes may come one by one. */
function cutsIn(wires: readonly string[], dice: Dice): readonly number[] {
  let length = 0;
  const starts = wires.map((wire) => (length += wire.length) - wire.length);
  const cuts = times(dice.oneIn(4) ? 0 : dice.upTo(CUTS_MAX), () => {
    const at = dice.below(wires.length);
    const size = wires[at].length;
    const cut = starts[at] + dice.pick([dice.below(size), dice.upTo(size) - 1, size - dice.upTo(size)]);
    return times(dice.oneIn(10) ? 6 : 1, (byte) => cut + byte);
  });
  return [...new Set(cuts.flat())].filter((cut) => cut > 0 && cut < length).sort((one, other) => one - other);
}

/** In two errors Piazza says what Redis says, which is more than Valkey does. */
const REDIS_WORDS = /(?<=No matching script\.) Please use EVAL\.|(?<= script: )\w{40}, (?=on @user_script)/g;

/** `HELLO` describes the server, so only the type of its reply counts. */
const comparedOf = ([name]: Command, reply: string): string =>
  name === 'HELLO' ? reply.charAt(0) : reply.replaceAll(REDIS_WORDS, '');

function partingOf(ours: string, theirs: string): string {
  let at = 0;
  while (ours[at] === theirs[at]) at += 1;
  const from = Math.max(0, at - CHARACTERS_SHOWN);
  const shown = (reply: string): string =>
    `${JSON.stringify(reply.slice(from, at + CHARACTERS_SHOWN))} (${reply.length} bytes)`;
  return `the replies part at byte ${at}\n  Piazza: ${shown(ours)}\n  Valkey: ${shown(theirs)}`;
}

export interface Setup {
  readonly seed: number;
  /** Begins all keys. Clients with different prefixes can run at once. */
  readonly prefix: string;
  readonly pipelines: number;
}

/** Throws at the first difference, with the commands that have led to it. */
export async function compareCutPipelines(
  piazza: Address,
  valkey: Address,
  { seed, prefix, pipelines }: Setup,
): Promise<void> {
  const dice = new Dice(seed);
  const conversation = new Conversation(dice, prefix);
  const ours = new RawConnection(await connected(piazza.port, piazza.host));
  const theirs = new RawConnection(await connected(valkey.port, valkey.host));
  const story: string[] = [];

  async function compare(pipeline: readonly Sent[], number: number): Promise<void> {
    const wires = pipeline.map(({ command }) => wireOf(command, dice));
    const [text, cuts] = [wires.join(''), cutsIn(wires, dice)];
    await Promise.all([theirs.send(text), ours.send(text, cuts)]);
    for (const [at, { command, isMuted }] of pipeline.entries()) {
      story.push(`  pipeline ${number}, ${at + 1} of ${pipeline.length}: ${shownCommand(command)}`);
      if (isMuted) continue;
      const expected = comparedOf(command, await theirs.nextReply());
      const reply = comparedOf(command, await ours.nextReply());
      if (reply !== expected) throw new Error(`${partingOf(reply, expected)}\ncuts: ${cuts.join(', ')}`);
    }
  }

  try {
    for (let number = 1; number < pipelines; number += 1) await compare(conversation.nextPipeline(), number);
    await compare(conversation.lastPipeline(), pipelines);
  } catch (error) {
    const account = [
      `client ${prefix}, at the last of these commands:`,
      ...story.slice(-COMMANDS_SHOWN),
      String(error),
    ];
    throw new Error(account.join('\n'), { cause: error });
  } finally {
    ours.close();
    theirs.close();
  }
}
