/** What happens to the release in the trial. Each begins and ends with three machines that are safe. */
import { readdirSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { expect } from 'chai';

import type { Status } from '../../src/common/message/admin.ts';
import { manualStep } from '../support/manual-step.ts';
import { pause } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { kubectl } from './control-plane.ts';
import { folderOf } from './pod.ts';
import { type Release, say, slowly } from './release.ts';

/** Longer than a hook takes if it finds no reason to wait. */
const HOOK_MS = 25_000;

const REMOVING = 'kubernetes.md#Removing machines';
const REPLACING = 'kubernetes.md#Replacing a machine';

export async function growFromOne(release: Release): Promise<void> {
  await release.refuses('machines=3', /only replica.*machines=1,options.replicas=3/);
  await release.upgrade('options.replicas=3');
  await kubectl('rollout status statefulset/piazza');
  await release.upgrade('machines=3');
}

async function updateWhileDown(release: Release): Promise<void> {
  const change = 'options.log-keep=100000000';
  const startNode = await release.kubelet.loseNodeOf('piazza-0');
  await release.refuses(change, /piazza-0 is not ready.*updateStrategy=OnDelete/);
  await release.upgrade(`${change},updateStrategy=OnDelete`);
  await kubectl('delete pod piazza-0 --wait=false');
  await pause(2_000).then(startNode);
  await release.check('a pod that was down has new values', { stops: [], isUpdated: false });
  await release.upgrade('updateStrategy=RollingUpdate');
  await release.check('the others have them, too', { stops: [2, 1], isSmooth: true });
}

/** Helm renders nothing then, so it refuses nothing. */
async function rollbackWhileDown(release: Release): Promise<void> {
  await release.upgrade('options.log-keep=200000000');
  await release.check('an update', { stops: [2, 1, 0], isSmooth: true });
  const startNode = await release.kubelet.loseNodeOf('piazza-0');
  await toolOutput('helm', ['rollback', 'piazza']);
  await pause(HOOK_MS);
  expect(await kubectl('get pod piazza-2')).to.include('Terminating');
  expect(release.kubelet.stops, 'pods that stop while another is down').to.deep.equal([]);
  startNode();
  await release.check('a rollback has waited for a pod that was down', { stops: [2, 1, 0] });
}

async function hang(release: Release): Promise<void> {
  const { kubelet } = release;
  const stopOf = async (name: string, withinMs: number) => {
    await slowly(`${name} stopped`, () => kubelet.stops.length > 0, withinMs);
    return kubelet.stops.pop();
  };
  kubelet.podOf('piazza-0').signal('SIGSTOP');
  await stopOf('piazza-0', 120_000);
  await release.check('a hung pod is restarted', { stops: [] });
  kubelet.podOf('piazza-1').signal('SIGSTOP');
  await kubectl('delete pod piazza-1 --wait=false');
  await pause(HOOK_MS + 10_000);
  // It has its SIGTERM by now, and would otherwise be killed at the end of the grace period.
  kubelet.podOf('piazza-1').signal('SIGCONT');
  expect((await stopOf('piazza-1', 20_000))?.said).to.include('serves nothing');
  await release.check('the hook of a hung pod does not wait', { stops: [] });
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

/** No node is free. */
async function raiseTooFar(release: Release): Promise<void> {
  await kubectl('cordon --selector kubernetes.io/hostname');
  await release.upgrade('machines=5');
  await pause(3_000);
  await release.upgrade('machines=3');
  await kubectl('uncordon --selector kubernetes.io/hostname');
  await release.check('a raise whose pods stay pending is taken back', { stops: [], isSmooth: true });
}

async function replace(release: Release): Promise<void> {
  const startNode = await release.kubelet.loseNodeOf('piazza-0');
  const node = await kubectl('get pod piazza-0 --output=jsonpath={.spec.nodeName}');
  await release.follow(manualStep(REPLACING, 'delete node', { NAME: node }));
  // The first pod is the hardest to replace, since it could found a new cluster.
  const first = { 'pvc/data-piazza-1': 'pvc/data-piazza-0', 'pod/piazza-1': 'pod/piazza-0' };
  await Promise.all([
    release.follow(manualStep(REPLACING, 'delete pvc', first)),
    pause(2_000).then(startNode),
  ]);
  await release.follow(manualStep(REPLACING, '/safez', { 'piazza-0': 'piazza-1' }));
  await release.check('the first machine is replaced, with an empty volume', { stops: [] });
}

async function deleteTogether(release: Release): Promise<void> {
  await kubectl('delete pod piazza-1 piazza-2 --wait=false');
  await release.check('pods that are deleted together stop in turn', { stops: [1, 2], isSmooth: true });
}

async function backUp(release: Release): Promise<void> {
  const folder = await folderOf('piazza-backup', release.node);
  const night = async (name: string): Promise<readonly string[]> => {
    await kubectl(`create job ${name} --from=cronjob/piazza-backup`);
    await kubectl(`wait job/${name} --for=condition=Complete --timeout=60s`);
    return readdirSync(folder).sort();
  };
  await toolOutput('mount', ['-t', 'tmpfs', '-o', 'size=8m,mode=770', 'tmpfs', folder]);
  for (const year of [2001, 2002, 2003]) writeFileSync(join(folder, `${year}.rdb`), '');
  expect(await night('first'))
    .to.have.length(3)
    .and.include('2002.rdb');
  const { bavail, bsize } = statfsSync(folder);
  writeFileSync(join(folder, '2003.rdb'), Buffer.alloc(bavail * bsize));
  expect(await night('full'), 'on a full volume')
    .to.have.length(2)
    .and.not.include('2003.rdb');
  // The newest says nothing about the room that the next one takes.
  writeFileSync(join(folder, '2099.rdb'), '');
  writeFileSync(join(folder, '2004.rdb'), Buffer.alloc(statfsSync(folder).bavail * bsize));
  expect(await night('grown'), 'after the data has grown').not.to.include('2004.rdb');
  say('three backups are kept, and fewer on a full volume');
}

async function loseAll(release: Release): Promise<void> {
  const starts = await Promise.all(
    [...release.kubelet.running.keys()].map((name) => release.kubelet.loseNodeOf(name)),
  );
  for (const startNode of starts) startNode();
  await release.check('all pods have moved at once', { stops: [] });
}

export const scenarios: Record<string, (release: Release) => Promise<void>> = {
  'update-while-down': updateWhileDown,
  'raise-too-far': raiseTooFar,
  resize,
  'rollback-while-down': rollbackWhileDown,
  hang,
  replace,
  'delete-together': deleteTogether,
  'back-up': backUp,
  'lose-all': loseAll,
};
