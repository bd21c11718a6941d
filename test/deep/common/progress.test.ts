/**
 * No command of any size gets a server declared dead (B1): every row of the command table gets its largest arguments.
 *
 * Most are so fast at a fraction of that size that the whole cannot be too slow. The others are tried again with more.
 * All times are ratios to a fixed loop, given as milliseconds of a reference machine. A pass takes a third of the commands.
 */
import { expect } from 'chai';

import type { CommandSpec } from '../../../src/redis/commands/registry.ts';
import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { ALLOWANCES_A_TURN } from '../../../src/slave/control/watchdog.ts';
import { requestOf } from '../../support/fakes/dispatcher-client.ts';
import { DOCUMENT_COMMANDS, settingOf } from '../../support/largest/documents.ts';
import { formsOf, listedForms, rows } from '../../support/largest/forms.ts';
import { Machine } from '../../support/largest/machines.ts';
import { type Shape, shapesOf, smallestOf } from '../../support/largest/shapes.ts';
import { type Stretches, stretchesOf } from '../../support/largest/stretches.ts';
import { inTurn, withSeeds } from '../../support/seeds.ts';

/** The default of `--failure-timeout`, and the most that a tick may take beside scripts. */
const STRETCH_MS_MAX = 600;
const TOTAL_MS_MAX = 25_000;

/** The work of a JSON command has no other bound than the time limit. */
const JSON_TIME_LIMIT_MS = 1_000;

const SHARES = [1 / 64, 1 / 16, 1 / 4, 1];

function measured(shape: Shape, share: number, isMaster: boolean): Promise<Stretches> {
  const requests = shape.commandsAt(share).map((args) => ({ args, raw: encodeCommand(args) }));
  const machine = new Machine(
    isMaster,
    requests[0].args[0].includes('json.') ? JSON_TIME_LIMIT_MS : undefined,
  );
  return stretchesOf(() => requests.forEach((request) => machine.take(request)));
}

const callsIn = (stack: string): string =>
  stack
    .split('\n')
    .slice(4)
    .map((line) => /at (\S+)/.exec(line)?.[1])
    .join(' < ');

/** Undefined if it is fast enough. */
async function complaintAbout(shape: Shape, isMaster: boolean): Promise<string | undefined> {
  let complaint: string | undefined;
  for (const share of SHARES) {
    const { longestMs, totalMs, allowanceMs, stack } = await measured(shape, share, isMaster);
    const fits = (part: number): boolean =>
      longestMs <= part * STRETCH_MS_MAX + allowanceMs &&
      totalMs <= part * TOTAL_MS_MAX + ALLOWANCES_A_TURN * allowanceMs;
    if (fits(share)) return undefined;
    complaint = `${shape.name}, at ${share} of its size: ${Math.round(longestMs)} of ${Math.round(totalMs)} ms, before ${callsIn(stack)}`;
    if (!fits(1)) break;
  }
  return complaint;
}

/** A machine that is not the master only looks at the keys. */
async function complaintsAbout(spec: CommandSpec, form: string): Promise<readonly string[]> {
  const complaints: string[] = [];
  for (const shape of shapesOf(form, spec.name.split('|').length))
    for (const isMaster of spec.keys.length > 0 && shape.isRepeating ? [true, false] : [true]) {
      const complaint = await complaintAbout(shape, isMaster);
      if (complaint !== undefined) complaints.push(`${isMaster ? 'master' : 'other machine'}: ${complaint}`);
    }
  return complaints;
}

describe('the largest arguments', () => {
  it('are made of forms that their commands take', () => {
    const refused = listedForms.filter((form) => {
      const machine = new Machine(true);
      for (const args of smallestOf(form)) machine.take({ args, raw: encodeCommand(args) });
      return machine.replies.some((reply) => /^-(ERR (syntax|wrong|unknown)|WRONGTYPE)/.test(reply));
    });
    expect(refused).to.deep.equal([]);
  });

  withSeeds('progress of commands', (seed) => {
    const forms = rows.flatMap((spec) => formsOf(spec).map((form) => ({ spec, form })));
    for (const { spec, form } of inTurn(seed, forms, 3))
      it(`leave no long stretch without progress in ${form}`, async () => {
        expect(await complaintsAbout(spec, form)).to.deep.equal([]);
      });
  });
});

/** The time limit bounds the whole, so only stretches count. A short command has no allowance, however large its document is. */
describe('the largest JSON documents', () => {
  withSeeds('progress in documents', (seed) => {
    for (const [document, command] of inTurn(seed, DOCUMENT_COMMANDS, 3))
      it(`leave no long stretch without progress in ${command}, of ${document}`, async () => {
        for (const share of SHARES) {
          const machine = new Machine(true, share * TOTAL_MS_MAX + JSON_TIME_LIMIT_MS);
          machine.take(requestOf(settingOf(document, share)));
          const { longestMs, stack } = await stretchesOf(() => machine.take(requestOf(command)));
          expect(machine.replies.join()).to.match(/^\+OK\r\n,([^-]|-LIMIT)/);
          if (longestMs <= share * STRETCH_MS_MAX) return;
          expect(longestMs, `at ${share} of its size, before ${callsIn(stack)}`).to.be.at.most(
            STRETCH_MS_MAX,
          );
        }
      });
  });
});
