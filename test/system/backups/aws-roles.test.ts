import { expect } from 'chai';

import { noRoomReason, withoutRoute } from '../../nemesis/room.ts';
import { ROLES } from '../../support/archive/mock-aws.ts';
import { toolOutput } from '../../support/processes/tools.ts';

describe('a role of AWS', () => {
  let results: Record<string, { error?: string }>;

  before(async function () {
    if (noRoomReason() !== undefined) this.skip();
    const program = [process.execPath, '--import', 'tsx', 'test/support/archive/using-roles.ts'];
    const [command, ...args] = withoutRoute(program);
    results = JSON.parse(await toolOutput(command, args));
  });

  for (const role of ROLES)
    it(`is taken from the ${role}, kept, and renewed when it has expired`, () => {
      expect(results[role]).to.deep.equal({ objects: 3, issued: [1, 2] });
    });

  it('is found by the built program', () => {
    expect(results['program'].error).to.include('there is no archive at s3://');
  });

  it("is refused with the container's endpoint and its status", () => {
    expect(results['refused'].error).to.match(/AWS_CONTAINER_CREDENTIALS_FULL_URI gave none, .* status 401/);
  });

  it('is asked for if there is none', () => {
    expect(results['none'].error).to.include('no credentials for S3: give this machine, task or pod a role');
  });
});

describe('a credential_process that hangs', () => {
  it('is ended by a signal or in time, and the next try asks anew', async function () {
    if (noRoomReason() !== undefined) this.skip();
    const program = [process.execPath, '--import', 'tsx', 'test/support/archive/hanging-credentials.ts'];
    const [command, ...args] = withoutRoute(program);
    expect(JSON.parse(await toolOutput(command, args))).to.deep.equal({
      stopped: 'no credentials for S3: interrupted',
      late: 'no credentials for S3: their source has not answered within 3 s',
      next: 'id',
    });
  });
});
