import { resolve as absolute } from 'node:path';

import { expect } from 'chai';

import { resolve } from '../../../../src/common/config/resolve.ts';
import { systemMemoryBytes } from '../../../../src/common/io/resources.ts';
import { childArguments } from '../../../../src/coordination/children/io/arguments.ts';

describe('the options of slaves that a coordination server starts', () => {
  it('include its secret and its certificate, which they find from their own directories', () => {
    const commandLine = { 'secret-file': 's', 'tls-cert': 'c', 'tls-key': 'k', 'tls-only': 'no' };
    const found = resolve('coordination-server', { commandLine, env: {} });
    const given = found.kind === 'config' ? childArguments(found.config, []).join(' ') : '';
    expect(given).to.include(
      `--secret-file ${absolute('s')} --tls-cert ${absolute('c')} --tls-key ${absolute('k')}`,
    );
    expect(given).to.include('--tls-only no').and.not.include('--tls-client-ca');
  });

  it('turn off the translation of scripts, if its own do', () => {
    const found = resolve('coordination-server', { commandLine: { 'translate-scripts': 'no' }, env: {} });
    const given = found.kind === 'config' ? childArguments(found.config, []).join(' ') : '';
    expect(given).to.include('--translate-scripts no');
  });

  const argumentsOf = (commandLine: Record<string, string>): string => {
    const { config } = resolve('coordination-server', { commandLine, env: {} });
    return childArguments(config, config.coordination).join(' ');
  };

  it("share out the machine's memory, unless a limit is given", () => {
    expect(argumentsOf({ 'with-slaves': '4' })).to.include(
      `--memory-limit ${Math.floor(systemMemoryBytes / 4)} `,
    );
    expect(argumentsOf({ 'with-slaves': '4', 'memory-limit': '1gb' })).to.include(
      `--memory-limit ${2 ** 30} `,
    );
  });

  it('let the system choose the ports for cluster clients', () => {
    expect(argumentsOf({ 'with-slaves': '2' })).to.include('--read-port 0 --node-port 0');
  });

  it('name every server, and let a slave hand over, if there are other machines', () => {
    const given = argumentsOf({ 'with-slaves': '2', coordination: 'a:17000,b:17000' });
    expect(given)
      .to.include('--coordination a:17000 --coordination b:17000')
      .and.not.include('--drain-timeout');
    expect(argumentsOf({ 'with-slaves': '2' })).to.include('--drain-timeout 0');
  });
});
