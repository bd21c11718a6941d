/** The whole Dockerfile under Docker, on a stand-in for its base. Later stages boot from the disks that are made here. */
import { renameSync } from 'node:fs';
import { join } from 'node:path';

import { say } from '../say.ts';
import { type Guest, PATIENCE_MS } from './guest.ts';

/** The system disks on which Docker has the image, and Kubernetes' containerd as well. */
export const DISKS = { image: 'with-image.img', import: 'with-import.img' };

/** The containers' logs go to the journal, and from there to the console's file on the host. */
export async function startWithImage(guest: Guest): Promise<void> {
  await guest.start(join(guest.folders.product, DISKS.image));
  await guest.sh(`echo '{ "log-driver": "journald" }' >/etc/docker/daemon.json; systemctl start docker`);
}

export const startWithImport = (guest: Guest): Promise<void> =>
  guest.start(join(guest.folders.product, DISKS.import));

export const untilHealthy = (guest: Guest, container: string): Promise<void> =>
  guest.until(`docker inspect --format '{{.State.Health.Status}}' ${container} | grep -x healthy`);

export async function buildImage(guest: Guest): Promise<void> {
  await guest.start(join(guest.folders.system, 'system.img'));
  await guest.sh(`systemctl start docker
    docker import --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
      /usr/local/src/base.tar node:24-bookworm-slim`);
  say('Docker has the base');
  await guest.sh(
    'docker build --progress plain -f deploy/Dockerfile -t piazza . 2>&1 | tee /dev/console',
    4 * PATIENCE_MS,
  );
  say('the image is built');
  renameSync(await guest.shutDown(), join(guest.folders.product, DISKS.image));
}

/** No registry can be reached, so BusyBox stands in for the container that holds a pod's namespaces. */
export async function importImage(guest: Guest): Promise<void> {
  await startWithImage(guest);
  await guest.sh(`tar -c -C /usr/bin busybox | docker import --change 'ENTRYPOINT ["/busybox", "sleep", "inf"]' - pause
    docker save piazza pause | ctr --namespace k8s.io images import -`);
  renameSync(await guest.shutDown(), join(guest.folders.product, DISKS.import));
}
