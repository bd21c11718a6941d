/** The compose file under Docker, while clients write at all three machines. */
import { expect } from 'chai';

import { say } from '../say.ts';
import { type Guest } from './guest.ts';
import { startWithImage, untilHealthy } from './image.ts';
import { loadOn } from './writers.ts';

const PASSWORD = 'for-the-guest';
const COMPOSE = `PIAZZA_PASSWORD=${PASSWORD} docker-compose -f deploy/compose.yaml`;
const MACHINES = [1, 2, 3].map((number) => ({ container: `piazza-piazza-${number}-1`, port: 6378 + number }));

const CONTAINERS = MACHINES.map(({ container }) => container).join(' ');

const cli = (port: number): string => `REDISCLI_AUTH=${PASSWORD} redis-cli -e -p ${port}`;

async function untilSafe(guest: Guest): Promise<void> {
  for (const { container } of MACHINES) await untilHealthy(guest, container);
  await guest.sh(`docker exec ${MACHINES[0].container} piazza-probe /safez 120`);
}

async function forwardPorts(guest: Guest): Promise<void> {
  for (const { port } of MACHINES) await guest.forward(port);
}

async function up(guest: Guest) {
  await startWithImage(guest);
  await guest.sh(`${COMPOSE} up --detach --no-build`);
  await untilSafe(guest);
  await forwardPorts(guest);
  const load = loadOn({ ports: MACHINES.map(({ port }) => port), password: PASSWORD });
  await load.untilMore(100);
  expect(load.errors).to.deep.equal([]);
  say(`three containers: ${await load.check()}`);
  return load;
}

export async function killMaster(guest: Guest): Promise<void> {
  const load = await up(guest);
  const masterNow = async () => {
    const address = await guest.sh(
      `docker exec ${MACHINES[0].container} redis-cli -p 26379 sentinel get-master-addr-by-name mymaster | sed -n 1p`,
    );
    const master = MACHINES.find(({ container }) => container === `piazza-${address}-1`);
    expect(master, address).to.be.an('object');
    return master;
  };
  const first = await masterNow();
  await guest.sh(`docker kill ${first.container}`);
  await load.untilMore(100);
  say(`the master is killed: ${await load.check()}`);
  await guest.sh(`docker start ${first.container}`);
  await untilSafe(guest);
  say(`it is back: ${await load.check()}`);

  const second = await masterNow();
  await guest.sh(`kill -9 $(docker inspect --format '{{.State.Pid}}' ${second.container})`);
  await guest.until(`docker inspect --format '{{.RestartCount}}' ${second.container} | grep -x 1`);
  await untilSafe(guest);
  await load.untilMore(100);
  say(`Docker has restarted a master that died: ${await load.check()}`);

  await guest.sh(`${cli(6379)} set kept yes; ${COMPOSE} stop`);
  expect(await guest.sh(`docker inspect --format '{{.State.ExitCode}}' ${CONTAINERS}`)).to.equal('0\n0\n0');
  await guest.sh(`${COMPOSE} down; ${COMPOSE} up --detach --no-build`);
  await untilSafe(guest);
  expect(await guest.sh(`${cli(6381)} get kept`)).to.equal('yes');
  say(`new containers on the same volumes: ${await load.check()}`);
}

export async function cutPower(guest: Guest): Promise<void> {
  const load = await up(guest);
  const unflushed = '/var/lib/docker/volumes/unflushed';
  await guest.sh('sync');
  await load.untilMore(300);
  await guest.sh(`echo text >${unflushed}`);
  await load.untilMore(10);
  const dropped = await guest.cutPowerAndBoot();
  expect(await guest.sh(`cat ${unflushed} 2>/dev/null || true`), 'a file that was never flushed').to.equal(
    '',
  );
  await guest.sh('systemctl start docker');
  await untilSafe(guest);
  await forwardPorts(guest);
  await load.untilMore(100);
  say(`after a power cut, in which the disk dropped ${dropped} writes: ${await load.check()}`);
}
