/** The Helm chart on a real kubelet, while clients write through its Service. */
import { expect } from 'chai';

import type { Status } from '../../../src/common/message/admin.ts';
import { manualStep } from '../../support/manual-step.ts';
import { api, kubectl, secretOf, WAIT_MS_MAX } from '../control-plane.ts';
import { Release } from '../release.ts';
import { say } from '../say.ts';
import type { Guest } from './guest.ts';
import { folderOf, startNode } from './node.ts';
import { COMMAND_MS_MAX, EVERY_MS } from './writers.ts';

const REMOVING = 'kubernetes.md#Removing machines';

/** All pods share one node, which has one processor. */
const VALUES = 'image.tag=latest,antiAffinity=preferred,resources.requests.cpu=100m';

export interface ChartOptions {
  readonly tls?: boolean;
  /** As for Helm's `--set`. */
  readonly set?: readonly string[];
}

export async function runChart(guest: Guest, { tls = false, set = [] }: ChartOptions): Promise<void> {
  const setup = {
    dir: guest.folders.own,
    isTls: tls,
    everyMs: EVERY_MS,
    commandMsMax: COMMAND_MS_MAX,
    settleMsMax: WAIT_MS_MAX,
  };
  const release = new Release(await startNode(guest), setup);
  await release.install([VALUES, ...set]);
  await release.check('three machines', { stops: [] });
  const secret = await secretOf('piazza');
  await deleteMaster(release);
  await deleteTogether(release);
  await backUp(guest);
  await release.upgrade('options.log-keep=100000000');
  await release.check('an upgrade', { stops: [2, 1, 0], isSmooth: true });
  await resize(release);
  expect(await secretOf('piazza'), 'the secrets after upgrades').to.deep.equal(secret);
}

async function deleteMaster(release: Release): Promise<void> {
  const { slaves } = await release.status();
  const master = slaves.reduce((one, other) => (other.own.keys > one.own.keys ? other : one));
  const { items } = await api<{ items: { status: { podIP: string } }[] }>(
    'pods?labelSelector=app.kubernetes.io/component=server',
  );
  const ordinal = items.findIndex(({ status }, at) =>
    [`${status.podIP}:`, `piazza-${at}.`].some((host) => master.address.startsWith(host)),
  );
  await kubectl(`delete pod piazza-${ordinal}`);
  await release.check("the master's pod is deleted", { stops: [ordinal], isSmooth: true });
}

async function deleteTogether(release: Release): Promise<void> {
  await kubectl('delete pod piazza-1 piazza-2 --wait=false');
  await release.check('pods that are deleted together stop in turn', { stops: [1, 2], isSmooth: true });
}

async function backUp(guest: Guest): Promise<void> {
  const { spec } = await api<{ spec: { volumeName: string } }>('persistentvolumeclaims/piazza-backup');
  const folder = folderOf(spec.volumeName);
  const night = async (name: string, before: string): Promise<readonly string[]> => {
    await guest.sh(`cd ${folder}; ${before}`);
    await kubectl(`create job ${name} --from=cronjob/piazza-backup`);
    await kubectl(`wait job/${name} --for=condition=Complete --timeout=${WAIT_MS_MAX}ms`);
    return (await guest.sh(`ls ${folder}`)).split('\n');
  };
  const fill = (file: string) => `head -c $(($(stat -f -c '%a * %S' .))) /dev/zero >${file}`;
  await guest.sh(`mount -t tmpfs -o size=8m,mode=770 tmpfs ${folder}`);
  const first = await night('first', 'touch 2001.rdb 2002.rdb 2003.rdb');
  expect(first).to.have.length(3).and.include('2002.rdb');
  await guest.sh(`redis-check-rdb ${folder}/${first[2]}`);
  expect(await night('full', fill('2003.rdb')), 'on a full volume')
    .to.have.length(2)
    .and.not.include('2003.rdb');
  // The newest says nothing about the room that the next one takes.
  expect(
    await night('grown', `touch 2099.rdb; ${fill('2004.rdb')}`),
    'after the data has grown',
  ).not.to.include('2004.rdb');
  say('three backups are kept, and fewer on a full volume');
}

async function resize(release: Release): Promise<void> {
  await release.refuses('machines=1', /cannot be lowered to 1/);
  await release.refuses('partitions=2', /partitions cannot change/);
  await release.upgrade('machines=5');
  await release.check('five machines', { stops: [2, 1, 0], isSmooth: true });
  await release.refuses('machines=3', /several at once.*machines=3,leaving=2/);
  await release.refuses('machines=4', /several at once.*machines=4,leaving=1/);
  await removeTwo(release);
}

async function removeTwo(release: Release): Promise<void> {
  const wait = async (): Promise<void> => {
    for (const command of ['rollout', '/safez']) await release.follow(manualStep(REMOVING, command));
  };
  await release.follow(manualStep(REMOVING, 'leaving=2'));
  await release.refuses('leaving=1', /still under way/);
  await wait();
  await release.check('two are leaving', { stops: [4, 3, 2, 1, 0], isSmooth: true });
  await release.refuses('leaving=0', /several at once/);
  for (const leaving of [1, 0]) {
    await release.follow(manualStep(REMOVING, `leaving=${leaving}`));
    await wait();
    await release.check(`${3 + leaving} pods`, { stops: [3 + leaving], isSmooth: true });
  }
  const { slaves }: Status = JSON.parse(await release.follow(manualStep(REMOVING, 'status --json')));
  for (const { id, state } of slaves)
    if (state === 'dead') await release.follow(manualStep(REMOVING, 'forget', { ID: id }));
  await release.follow(manualStep(REMOVING, 'delete pvc'));
  expect((await release.status()).slaves).to.have.length(3);
}
