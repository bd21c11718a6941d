/** Settings that are right one by one and wrong together. */
import { expect } from 'chai';

import { resolve } from '../../../src/common/config/resolve.ts';

const coordination = (commandLine: Readonly<Record<string, string>>): readonly string[] => {
  const outcome = resolve('coordination-server', { commandLine, env: {} });
  return outcome.kind === 'complaints'
    ? outcome.complaints
    : outcome.warnings.map((text) => `warning: ${text}`);
};

const slave = (commandLine: Readonly<Record<string, string>>): readonly string[] => {
  const outcome = resolve('slave-server', { commandLine: { id: 's1', ...commandLine }, env: {} });
  return outcome.kind === 'complaints' ? outcome.complaints : outcome.warnings;
};

describe('relations', () => {
  it('hold for the defaults', () => {
    expect(coordination({})).to.deep.equal([]);
    expect(coordination({ 'with-slaves': '3' })).to.deep.equal([]);
    expect(coordination({ port: '0', 'with-slaves': '64', partitions: '1024' })).to.deep.equal([]);
    expect(slave({})).to.deep.equal([]);
  });

  it('let the system choose the port of each slave that is started, or of all', () => {
    expect(coordination({ 'with-slaves': '3', 'slave-ports': '0,7005,0' })).to.deep.equal([]);
    expect(coordination({ 'with-slaves': '3', 'slave-ports': '0' })).to.deep.equal([]);
    expect(coordination({ 'with-slaves': '3', 'slave-ports': '7005' })[0]).to.contain(
      'one port for each slave',
    );
  });

  it('want no secret of a ring that makes its own, and only of that', () => {
    const ring = { 'with-slaves': '3', 'users-file': 'users.acl' };
    expect(coordination(ring)).to.deep.equal([]);
    for (const more of [
      { 'with-slaves': '0' },
      { 'protected-mode': 'no' },
      { coordination: 'a:1,b:1' },
      { host: '10.0.0.1', 'protected-mode': 'no' },
    ])
      expect(coordination({ ...ring, ...more })[0]).to.match(/^passwords protect nothing/);
  });

  it('want a gateway to name its cluster, and no users', () => {
    const gateway = { 'gateway-only': 'yes', coordination: 'a:1', 'secret-file': 'secret' };
    expect(coordination(gateway)).to.deep.equal([]);
    expect(coordination({ 'gateway-only': 'yes' })[0]).to.contain('add --coordination');
    expect(coordination({ ...gateway, password: 'x' })[0]).to.contain('takes its users from the cluster');
  });

  it('want three heartbeats in a window', () => {
    expect(coordination({ heartbeat: '200', window: '600' })).to.deep.equal([]);
    expect(coordination({ heartbeat: '201' })[0]).to.match(/^--failure-timeout 600 .* --heartbeat 201.* 603/);
  });

  it('want a promise to be renewed within a window', () => {
    expect(coordination({ promise: '1799' })).to.deep.equal([]);
    expect(coordination({ promise: '1800' })[0]).to.match(/^--lease 1800 .* choose less than 1800$/);
  });

  it('want no more live copies than there are copies', () => {
    expect(coordination({ 'min-copies': '2' })).to.deep.equal([]);
    expect(coordination({ 'min-copies': '3' }), 'the default gives way').to.deep.equal([]);
    expect(coordination({ 'min-copies': '3', replicas: '2' })[0]).to.match(
      /^--min-replicas 3 is more than --replicas 2/,
    );
    expect(coordination({ 'min-copies': '3', replicas: 'all' })).to.deep.equal([]);
  });

  it('want a port for each listener, those of the children too', () => {
    expect(coordination({ port: '9', 'http-port': '9' })[0]).to.equal(
      '--port and --http-port must differ: both are 9',
    );
    expect(coordination({ 'with-slaves': '3', 'http-port': '7002' })[0]).to.match(
      /^--http-port and the port of slave s2/,
    );
    expect(coordination({ 'http-port': '7002' })).to.deep.equal([]);
    expect(slave({ port: '9', 'peer-port': '9' })[0]).to.match(/must differ/);
    expect(slave({ 'peer-port': '9', 'read-port': '9' })[0]).to.match(/^--peer-port and --read-port must/);
    expect(slave({ port: '0', 'peer-port': '0' })).to.deep.equal([]);
  });

  it('want an address that others can dial', () => {
    const open = { host: '0.0.0.0', 'secret-file': 'secret' };
    expect(slave(open)[0]).to.match(/^0\.0\.0\.0 means every address .* --advertise/);
    expect(slave({ ...open, advertise: 'db1' })).to.deep.equal([]);
  });

  it('want a secret where other machines can reach a server, or an operator who needs none', () => {
    for (const server of [slave, coordination]) {
      expect(server({ host: '10.0.0.1' })[0]).to.match(/anyone there could join .* the same --secret-file/);
      expect(server({ host: '10.0.0.1', 'secret-file': 'secret' })).to.deep.equal([]);
      expect(server({ host: '10.0.0.1', 'protected-mode': 'no' })).to.deep.equal([]);
      expect(server({ host: '127.0.0.2' })).to.deep.equal([]);
    }
  });

  it('want a certificate to have its key, and servers that are as well protected as clients', () => {
    const pair = { 'tls-cert': 'crt', 'tls-key': 'key' };
    for (const server of [slave, coordination]) {
      expect(server({ ...pair, 'secret-file': 'secret', 'tls-client-ca': 'ca' })).to.deep.equal([]);
      expect(server(pair)[0]).to.match(/^--tls-cert needs --secret-file, .* openssl rand/);
      expect(server({ 'tls-cert': 'crt', 'secret-file': 'secret' })[0]).to.match(/add --tls-key FILE$/);
      expect(server({ 'tls-key': 'key' })[0]).to.match(/add --tls-cert FILE$/);
      expect(server({ 'tls-client-ca': 'ca' })[0]).to.match(/^--tls-client-ca has no effect without/);
    }
  });

  it('warn of what works, but hardly as it was meant', () => {
    expect(coordination({ 'request-timeout': '1000' })[0]).to.match(
      /^warning: --request-timeout 1000 is shorter than a failover/,
    );
    expect(coordination({ partitions: '16', 'with-slaves': '12' })[0]).to.match(
      /^warning: --partitions 16 is low/,
    );
  });
});
