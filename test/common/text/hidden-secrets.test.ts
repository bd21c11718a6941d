/** What the process list shows of a command line. */
import { expect } from 'chai';

import { withoutSecrets } from '../../../src/common/text/hidden-secrets.ts';

const SHOWN: readonly (readonly [given: string, shown: string])[] = [
  ['--requirepass|pw|--port|1', '--requirepass|***|--port|1'],
  ['--password=pw|-a|pw|--masterauth pw', '--password=***|-a|***|--masterauth ***'],
  ['--user|app|on|>pw|~*|--user app <pw on', '--user|app|on|>***|~*|--user app <*** on'],
  [
    '--from|rediss://app:p@w@host:1|--from=redis://:pw@h',
    '--from|rediss://app:***@host:1|--from=redis://:***@h',
  ],
  ['--password-file|file|--from|redis://host:1', '--password-file|file|--from|redis://host:1'],
];

describe('a command line in the process list', () => {
  for (const [given, shown] of SHOWN)
    it(`has no password: ${given}`, () => expect(withoutSecrets(given.split('|')).join('|')).to.equal(shown));

  it('has no new name of a command', () => {
    expect(withoutSecrets(['--rename-command', 'CONFIG', 'hush'])).to.deep.equal([
      '--rename-command',
      'CONFIG',
      '***',
    ]);
  });

  it('has no password of a URL without a user, or later in a list', () => {
    expect(withoutSecrets(['redis://pw@a', '--connect=a:1,redis://:pw@b'])).to.deep.equal([
      'redis://***@a',
      '--connect=a:1,redis://:***@b',
    ]);
  });
});
