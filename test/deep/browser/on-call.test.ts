/** Each situation of `nemesis/trials/situations.ts`, at three machines in a network of their own. */
import { existsSync } from 'node:fs';

import { expect } from 'chai';

import { needs } from '../../nemesis/faults/clock.ts';
import { noRoomReason } from '../../nemesis/room.ts';
import { SITUATION_NAMES } from '../../nemesis/trials/situations.ts';
import { CHROMIUM } from '../../support/browser.ts';
import { bundledProgram } from '../../support/processes/bundled-program.ts';
import { hasTool, runTool } from '../../support/processes/tools.ts';

const trial = await bundledProgram('test/nemesis/trials/console.ts');

describe('somebody on call', function () {
  before(function () {
    const lacking = noRoomReason() ?? needs({ hasFile: existsSync });
    if (lacking !== undefined || ![CHROMIUM, 'iptables', 'cc'].every(hasTool)) this.skip();
  });

  for (const name of SITUATION_NAMES)
    it(`is told the same by dashboard, status and doctor: ${name}`, async () => {
      const args = [trial, '--situations', name];
      const { status, out, err } = await runTool(process.execPath, args);
      expect(status, out + err).to.equal(0);
      expect(out).to.include('1 of 1 situations are right');
    });
});
