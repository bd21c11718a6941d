/** Clients that write a whole pipeline before they read anything, as most libraries that block do. */
import { once } from 'node:events';
import { connect } from 'node:net';

import { expect } from 'chai';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { HOST } from '../../support/processes/cluster-processes.ts';
import { sharedCluster } from '../../support/processes/shared-cluster.ts';
import { runTool } from '../../support/processes/tools.ts';

/** More than the buffers of the system take in both directions. */
const VALUE = 'x'.repeat(8 << 20);

const PYTHON = '/usr/bin/python3';
const PIPELINE = `
import redis, sys
r = redis.Redis(port=int(sys.argv[1]), socket_timeout=40)
v = b'x' * (8 << 20)
r.set('{wf}old', v)
p = r.pipeline(transaction=False)
for i in range(3): p.get('{wf}old').set('{wf}new', v)
print([len(a) if isinstance(a, bytes) else a for a in p.execute()], r.delete('{wf}old', '{wf}new'))`;

describe('a client that writes before it reads', function () {
  const gateway = async (): Promise<number> => (await sharedCluster()).ports.port;
  const slave = async (): Promise<number> => (await (await sharedCluster()).where('{wf}old')).owner.port;

  for (const [name, find] of [
    ['the gateway', gateway],
    ['a slave', slave],
  ] as const)
    it(`gets all replies from ${name}`, async () => {
      const socket = connect({ host: HOST, port: await find() });
      let received = 0;
      socket.on('data', (chunk: Buffer) => (received += chunk.length));
      socket.pause();
      const set = encodeCommand(['SET', '{wf}old', VALUE]);
      const get = encodeCommand(['GET', '{wf}old']);
      await new Promise((resolve) => socket.write(Buffer.concat([set, get, set, get, set, get]), resolve));
      socket.end(encodeCommand(['DEL', '{wf}old']));
      socket.resume();
      await once(socket, 'close');
      expect(received).to.equal(3 * ('+OK\r\n$8388608\r\n\r\n'.length + VALUE.length) + ':1\r\n'.length);
    });

  it('may be redis-py', async function () {
    const probe = await runTool(PYTHON, ['-c', 'import redis']).catch(() => undefined);
    if (probe?.status !== 0) this.skip();
    const { out, err } = await runTool(PYTHON, ['-c', PIPELINE, `${await gateway()}`]);
    expect(out, err).to.equal('[8388608, True, 8388608, True, 8388608, True] 2\n');
  });
});
