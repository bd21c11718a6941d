/** The units of deploy/systemd under a real systemd, set up as the manual says. */
import { join } from 'node:path';

import { expect } from 'chai';

import { say } from '../say.ts';
import type { Guest } from './guest.ts';

const CLI = 'REDISCLI_AUTH=$(cat /var/lib/piazza/password) redis-cli -e';
const METRICS = 'busybox wget -qO- http://default:$(cat /var/lib/piazza/password)@127.0.0.1:6459/metrics';

/** The units name three machines, and here there is one. The archive goes to a directory. */
const SET_UP = `cp deploy/systemd/* /etc/systemd/system; cd /etc/systemd/system
  sed -i -E 's/,10\\.0\\.0\\.[23]:[0-9]+//g; s/10\\.0\\.0\\.1/127.0.0.1/g; s|s3://backups/piazza|/srv/archive|' piazza-*
  useradd --system piazza; umask 077; mkdir /var/lib/piazza /etc/piazza /srv/archive
  openssl rand -base64 32 >/var/lib/piazza/secret; openssl rand -hex 32 >/var/lib/piazza/password
  openssl rand -hex 32 >/etc/piazza/archive.key; : >/etc/piazza/archive.env
  chown -R piazza /var/lib/piazza /etc/piazza /srv/archive
  echo "requirepass $(cat /var/lib/piazza/password)" >>/etc/redis/redis.conf; systemctl daemon-reload`;

export async function runUnits(guest: Guest): Promise<void> {
  await guest.start(join(guest.folders.system, 'system.img'));
  await guest.sh(SET_UP);
  await replaceRedis(guest);
  await backUp(guest);
  await stop(guest, 'piazza-archive', 'piazza-server');
  await runRing(guest);
  await stop(guest, 'piazza-slave', 'piazza-coordination');
}

async function replaceRedis(guest: Guest): Promise<void> {
  await guest.sh(`systemctl start redis-server; ${CLI} set from redis; systemctl stop redis-server`);
  expect(
    await guest.sh('systemctl start piazza-server 2>/dev/null || echo refused'),
    'while Redis is not masked',
  ).to.equal('refused');
  await guest.sh(`systemctl stop piazza-server; systemctl disable --now redis-server; systemctl mask redis-server
    systemctl set-property --runtime system.slice MemoryMax=2G; systemctl enable --now piazza-server`);
  expect(await guest.sh(`${CLI} get from`)).to.equal('redis');
  const limit = await guest.sh(`${METRICS} | grep ^piazza_memory_limit_bytes`);
  expect(limit, "the limit of the unit's slice").to.include(` ${2 * 2 ** 30}`);
  await guest.sh(
    `${CLI} set from piazza; ${CLI} save; ${CLI} config set maxmemory 123mb; ${CLI} config rewrite`,
  );
  expect(await guest.sh('stat -c %A /var/lib/redis/dump.rdb')).to.match(/---$/);
  expect(await guest.sh('grep ^maxmemory /etc/redis/redis.conf')).to.match(/123mb|128974848/);
  await killAndWait(guest, 'piazza-server');
  await guest.until(`${CLI} get from | grep -x piazza`);
  say("piazza-server has replaced Debian's Redis, and is restarted after a kill");
}

async function backUp(guest: Guest): Promise<void> {
  await guest.sh(`mkdir -p /var/lib/systemd/timers; touch -d '2 days ago' /var/lib/systemd/timers/stamp-piazza-backup.timer
    systemctl enable --now piazza-backup.timer piazza-archive`);
  await guest.until('redis-check-rdb /var/lib/piazza-backup/20*.rdb');
  say('the timer has made up for a missed backup');
  await guest.until('piazza-archive verify --from /srv/archive --key-file /etc/piazza/archive.key', 10);
  say('the archive is verified');
}

async function runRing(guest: Guest): Promise<void> {
  await guest.sh('systemctl enable --now piazza-coordination piazza-slave');
  await guest.until(`${CLI} -p 7000 set on ring`);
  await killAndWait(guest, 'piazza-slave');
  await guest.until(`${CLI} -p 7000 get on | grep -x ring`);
  say('a slave is restarted after a kill, and has its key');
}

async function killAndWait(guest: Guest, unit: string): Promise<void> {
  const before = Number(await guest.sh(`systemctl show --value -p NRestarts ${unit}`));
  await guest.sh(`systemctl kill --signal KILL ${unit}`);
  await guest.until(`systemctl show --value -p NRestarts ${unit} | grep -x ${before + 1}`);
}

async function stop(guest: Guest, ...units: readonly string[]): Promise<void> {
  for (const unit of units) {
    const result = await guest.sh(
      `systemctl is-active --quiet ${unit}; systemctl stop ${unit}; systemctl show --value -p Result ${unit}`,
    );
    expect(result, unit).to.equal('success');
  }
}
