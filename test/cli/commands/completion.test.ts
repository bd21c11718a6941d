import { expect } from 'chai';

import { mapCluster, stringWorld, told } from '../string-world.ts';

/** Without the descriptions that zsh gets. */
async function offered(...args: readonly string[]): Promise<readonly string[]> {
  const world = stringWorld(mapCluster(), { connect: () => Promise.reject(new Error('it has connected')) });
  const { status, out, err } = await told(world, '--get-yargs-completions', 'piazza-client', ...args);
  expect([status, err]).to.deep.equal([0, []]);
  return out.split('\n').flatMap((line) => line.split(':')[0] || []);
}

describe('completion', () => {
  it('offers the commands of the help', async () => {
    expect(await offered('')).to.include.members(['status', 'doctor', 'backup']);
  });

  it('offers the options of a command beside those of all', async () => {
    const options = await offered('status', '--');
    expect(options)
      .to.include.members(['--watch', '--json'])
      .and.not.include('--follow')
      .and.not.include('--n');
  });

  it('offers choices', async () => {
    expect(await offered('veto', 's1', '')).to.deep.equal(['on', 'off']);
  });

  it('leaves files to the shell', async () => {
    expect(await offered('restore', '')).to.deep.equal([]);
    expect(await offered('--password-file', '')).to.deep.equal([]);
  });

  it('never runs a command that is complete', async () => {
    expect(await offered('delete', 'key')).to.deep.equal([]);
    expect(await offered('flushall')).to.not.include('OK');
  });

  it('has no script for other shells', async () => {
    const { status, out } = await told(stringWorld(mapCluster()), 'completion', 'fish');
    expect([status, out]).to.deep.equal([2, '']);
  });
});
