import { expect } from 'chai';

import { Gateways } from '../../../src/archive/io/gateways.ts';
import { RefusedError, UnreachableError } from '../../../src/client/errors.ts';

/** Each address answers with its name, or fails with its error. */
function gatewaysTo(servers) {
  const calls: string[] = [];
  const connect = (address) =>
    Promise.resolve({
      close: () => Promise.resolve(),
      command: (_args, { failFast }) => {
        calls.push(failFast ? `${address} fast` : address);
        return servers[address] ? Promise.reject(servers[address]) : Promise.resolve(address);
      },
    });
  return { calls, gateways: new Gateways({ addresses: Object.keys(servers), call: {}, connect }) };
}

const down = new UnreachableError('connection refused');
const failureOf = (call) => call.catch((error) => error);

describe("the archiver's connections", () => {
  it('go on to the next address within one call when a machine is down, and stay there', async () => {
    const { calls, gateways } = gatewaysTo({ a: down, b: undefined, c: undefined });
    expect(await gateways.say('log', 'VIEW')).to.equal('b');
    expect(await gateways.say('log', 'VIEW')).to.equal('b');
    expect(calls).to.deep.equal(['a fast', 'b fast', 'b fast']);
  });

  it('try each address once when all are down', async () => {
    const { calls, gateways } = gatewaysTo({ a: down, b: down });
    expect(await failureOf(gateways.say('log', 'VIEW'))).to.equal(down);
    expect(calls).to.deep.equal(['a fast', 'b fast']);
  });

  it('do not repeat what a server has refused', async () => {
    const refusal = new RefusedError('ERR', 'no');
    const { calls, gateways } = gatewaysTo({ a: refusal, b: undefined });
    expect(await failureOf(gateways.say('log', 'VIEW'))).to.equal(refusal);
    expect(calls).to.deep.equal(['a fast']);
  });

  it('wait for an only address, and for servers that are starting', async () => {
    const only = gatewaysTo({ a: undefined });
    await only.gateways.say('log', 'VIEW');
    const { calls, gateways } = gatewaysTo({ a: down, b: undefined });
    await gateways.atAny((task) => gateways.say(task, 'VIEW'));
    expect([only.calls, calls]).to.deep.equal([['a'], ['a', 'b']]);
  });
});
