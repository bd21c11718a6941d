/**
 * The guest as the only node of a Kubernetes cluster, with kubelet, kube-proxy and containerd. The control plane and the name
 * server run at the host's end of the link, where they need no emulation.
 */
import { spawn } from 'node:child_process';
import { openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { toolOutput } from '../../support/processes/tools.ts';
import {
  api,
  HOST_ADDRESS,
  kubectl,
  startControlPlane,
  VOLUMES,
  WAIT_MS_MAX,
  ZONE,
} from '../control-plane.ts';
import { type Nodes, slowly, type Stop } from '../release.ts';
import { say } from '../say.ts';
import { type Guest, GUEST_ADDRESS, onHost } from './guest.ts';
import { startWithImport } from './image.ts';

const PODS = '10.10.0.0/24';
const SERVICES = '10.96.0.0/24';

/** The cache and the lifetime of names are those of kubeadm's clusters. */
const corefileOf = (kubeconfig: string): string => `.:53 {
  errors
  kubernetes cluster.local {
    kubeconfig ${kubeconfig} own
    ttl 30
  }
  cache 30
}`;

const CONTAINERD = `version = 2
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/pause:latest"
  disable_apparmor = true
  cni.bin_dir = "/usr/lib/cni"
  containerd.runtimes.runc = { runtime_type = "io.containerd.runc.v2", options = { SystemdCgroup = true } }`;

const NETWORK = {
  cniVersion: '1.0.0',
  name: 'pods',
  plugins: [
    { type: 'bridge', isDefaultGateway: true, hairpinMode: true, ipam: { type: 'host-local', subnet: PODS } },
  ],
};

const KUBELET = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  cgroupDriver: 'systemd',
  clusterDomain: 'cluster.local',
  clusterDNS: [HOST_ADDRESS],
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
  // Measuring the use of disks takes much of an emulated processor.
  localStorageCapacityIsolation: false,
};

export const folderOf = (volume: string): string => `/var/lib/docker/volumes/${volume}`;

/** Unlike a `hostPath`, a local volume gets the pod's `fsGroup`. */
const placeOf = (volume: string): object => ({
  local: { path: folderOf(volume) },
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'Exists' }] }],
    },
  },
});

const writing = (path: string, text: string): string => `cat >${path} <<'END'\n${text}\nEND`;

export async function startNode(guest: Guest): Promise<Nodes> {
  const { system, own } = guest.folders;
  process.env['PATH'] = `${join(system, 'host/bin')}:${process.env['PATH']}`;
  await startWithImport(guest);
  await onHost(`for range in ${PODS} ${SERVICES}; do ip route add $range via ${GUEST_ADDRESS}; done`);
  await startControlPlane(own, placeOf);
  const kubeconfig = process.env['KUBECONFIG'];
  writeFileSync(join(own, 'Corefile'), corefileOf(kubeconfig));
  const log = openSync(join(own, 'coredns.log'), 'a');
  spawn('coredns', [], { cwd: own, stdio: ['ignore', log, log] });
  await guest.sh(`mkdir -p /etc/cni/net.d ${VOLUMES.map(folderOf).join(' ')}
    ${writing('/etc/containerd/config.toml', CONTAINERD)}
    ${writing('/etc/cni/net.d/pods.conflist', JSON.stringify(NETWORK))}
    ${writing('/etc/kubelet.json', JSON.stringify(KUBELET))}
    ${writing('/etc/kubeconfig', await kubectl('config view --flatten'))}
    systemctl restart containerd
    systemd-run --unit kubelet kubelet --kubeconfig /etc/kubeconfig --config /etc/kubelet.json --node-labels ${ZONE}=a
    # kube-proxy sets this module's parameters, and does not load it.
    modprobe nf_conntrack
    systemd-run --unit kube-proxy kube-proxy --kubeconfig /etc/kubeconfig --cluster-cidr ${PODS} --conntrack-max-per-core 0`);
  await slowly('a node that is ready', async () => / Ready /.test(await kubectl('get nodes')), WAIT_MS_MAX);
  await guest.sh('systemctl is-active kube-proxy');
  say('the node is ready');
  return {
    stops: watchStops(),
    serviceAddress: async () =>
      (await api<{ spec: { clusterIP: string } }>('services/piazza')).spec.clusterIP,
    exec: (pod, words) => toolOutput('kubectl', ['exec', pod, '--', ...words], { withinMs: WAIT_MS_MAX }),
  };
}

/** The list grows with each pod of a server that is deleted. */
function watchStops(): Stop[] {
  const stops: Stop[] = [];
  const fields =
    '{.type} {.object.metadata.name} {.object.status.containerStatuses[0].state.terminated.exitCode}{"\\n"}';
  const args = 'get pods --watch --output-watch-events --selector app.kubernetes.io/component=server'.split(
    ' ',
  );
  const watcher = spawn('kubectl', [...args, `--output=jsonpath=${fields}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  createInterface(watcher.stdout).on('line', (line) => {
    const [event, name, status] = line.split(' ');
    if (event === 'DELETED') stops.push({ name, status: status === '' ? undefined : Number(status) });
  });
  return stops;
}
