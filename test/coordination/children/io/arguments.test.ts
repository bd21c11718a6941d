import { resolve as absolute } from 'node:path';

import { expect } from 'chai';

import { resolve } from '../../../../src/common/config/resolve.ts';
import { childArguments } from '../../../../src/coordination/children/io/arguments.ts';

describe('the options of slaves that a coordination server starts', () => {
  it('include its secret and its certificate, which they find from their own directories', () => {
    const commandLine = { 'secret-file': 's', 'tls-cert': 'c', 'tls-key': 'k', 'tls-only': 'no' };
    const found = resolve('coordination-server', { commandLine, env: {} });
    const given = found.kind === 'config' ? childArguments(found.config).join(' ') : '';
    expect(given).to.include(
      `--secret-file ${absolute('s')} --tls-cert ${absolute('c')} --tls-key ${absolute('k')}`,
    );
    expect(given).to.include('--tls-only no').and.not.include('--tls-client-ca');
  });

  it('turn off the translation of scripts, if its own do', () => {
    const found = resolve('coordination-server', { commandLine: { 'translate-scripts': 'no' }, env: {} });
    const given = found.kind === 'config' ? childArguments(found.config).join(' ') : '';
    expect(given).to.include('--translate-scripts no');
  });
});
