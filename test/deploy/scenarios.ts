/** What happens to a release on several nodes. Each scenario begins and ends with three machines that are safe. */
import { expect } from 'chai';

import { manualStep } from '../support/manual-step.ts';
import { pause } from '../support/processes/program.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { kubectl } from './control-plane.ts';
import type { Kubelet } from './kubelet.ts';
import { type Release, slowly } from './release.ts';

/** Longer than a hook takes if it finds no reason to wait. */
const HOOK_MS = 25_000;

const REPLACING = 'kubernetes.md#Replacing a machine';

export async function growFromOne(release: Release<Kubelet>): Promise<void> {
  await release.refuses('machines=3', /only replica.*machines=1,options.replicas=3/);
  await release.upgrade('options.replicas=3');
  await kubectl('rollout status statefulset/piazza');
  await release.upgrade('machines=3');
}

async function updateWhileDown(release: Release<Kubelet>): Promise<void> {
  const change = 'options.log-keep=100000000';
  const startNode = await release.nodes.loseNodeOf('piazza-0');
  await release.refuses(change, /piazza-0 is not ready.*updateStrategy=OnDelete/);
  await release.upgrade(`${change},updateStrategy=OnDelete`);
  await kubectl('delete pod piazza-0 --wait=false');
  await pause(2_000).then(startNode);
  await release.check('a pod that was down has new values', { stops: [], isUpdated: false });
  await release.upgrade('updateStrategy=RollingUpdate');
  await release.check('the others have them, too', { stops: [2, 1], isSmooth: true });
}

/** Helm renders nothing then, so it refuses nothing. */
async function rollbackWhileDown(release: Release<Kubelet>): Promise<void> {
  await release.upgrade('options.log-keep=200000000');
  await release.check('an update', { stops: [2, 1, 0], isSmooth: true });
  const startNode = await release.nodes.loseNodeOf('piazza-0');
  await toolOutput('helm', ['rollback', 'piazza']);
  await pause(HOOK_MS);
  expect(await kubectl('get pod piazza-2')).to.include('Terminating');
  expect(release.nodes.stops, 'pods that stop while another is down').to.deep.equal([]);
  startNode();
  await release.check('a rollback has waited for a pod that was down', { stops: [2, 1, 0] });
}

async function hang(release: Release<Kubelet>): Promise<void> {
  const { nodes: kubelet } = release;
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

/** No node is free. */
async function raiseTooFar(release: Release<Kubelet>): Promise<void> {
  await kubectl('cordon --selector kubernetes.io/hostname');
  await release.upgrade('machines=5');
  await pause(3_000);
  await release.upgrade('machines=3');
  await kubectl('uncordon --selector kubernetes.io/hostname');
  await release.check('a raise whose pods stay pending is taken back', { stops: [], isSmooth: true });
}

async function replace(release: Release<Kubelet>): Promise<void> {
  const startNode = await release.nodes.loseNodeOf('piazza-0');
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

async function loseAll(release: Release<Kubelet>): Promise<void> {
  const starts = await Promise.all(
    [...release.nodes.running.keys()].map((name) => release.nodes.loseNodeOf(name)),
  );
  for (const startNode of starts) startNode();
  await release.check('all pods have moved at once', { stops: [] });
}

export const scenarios: Record<string, (release: Release<Kubelet>) => Promise<void>> = {
  'update-while-down': updateWhileDown,
  'raise-too-far': raiseTooFar,
  'rollback-while-down': rollbackWhileDown,
  hang,
  replace,
  'lose-all': loseAll,
};
