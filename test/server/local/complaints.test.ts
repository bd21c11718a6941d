/** Which command lines `--local` takes. */
import { expect } from 'chai';

import { readServerCommandLine } from '../../../src/server/config/io/command-line.ts';
import { localComplaints } from '../../../src/server/local/complaints.ts';

function complaintsOf(line: string, hasFile = false): string {
  const outcome = readServerCommandLine(line.split(' '), {});
  if (outcome.kind === 'print') return outcome.text;
  return (outcome.kind === 'setup' ? localComplaints(outcome.setup, hasFile) : outcome.complaints).join('\n');
}

describe('the options beside --local', () => {
  it('may be those that all machines can share', () => {
    expect(complaintsOf('--local 3 --port 50000 --requirepass a --maxmemory 1gb')).to.equal('');
  });

  for (const option of [
    '--local 2',
    '--port 0',
    '--port 60000',
    '--servers a,b,c',
    '--bind ::1',
    '--sentinel-port 9',
    '--partitions 256',
    '--replicas 1',
    '--pidfile a',
    '--daemonize yes',
  ])
    it(`cannot be ${option}`, () => {
      expect(complaintsOf(`--local 3 ${option}`))
        .to.match(/^--local/)
        .and.include(option.split(' ')[0]);
    });

  it('cannot stand in a redis.conf', () => {
    expect(complaintsOf('--local 3', true)).to.include('redis.conf');
    expect(complaintsOf('--local no', true)).to.equal('');
  });
});
