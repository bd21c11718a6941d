/**
 * A Debian machine under QEMU's software emulation. Its only link ends in the network namespace of this process, which has no way
 * out. Its clock follows its instructions, so a busy host makes it slower, and causes no timeout in it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { until } from '../../support/processes/program.ts';
import { toolOutput } from '../../support/processes/tools.ts';
import { HOST_ADDRESS } from '../control-plane.ts';
import { applyFlushedWrites } from './write-log.ts';

export const GUEST_ADDRESS = '10.9.0.2';

/** By the host's clock, for anything that takes seconds on a real machine. */
export const PATIENCE_MS = 30 * 60_000;

/** With another clock source than `tsc`, reading the time takes so long that servers suspect themselves. */
const KERNEL_OPTIONS = [
  'console=ttyS0 quiet panic=-1 mitigations=off norandmaps tsc=reliable clocksource=tsc nowatchdog cryptomgr.notests',
  'init_on_alloc=0 apparmor=0 systemd.mask=systemd-udev-trigger.service systemd.mask=systemd-udevd.service',
  'systemd.unit=scripts.service systemd.journald.forward_to_console=1',
].join(' ');

export interface Folders {
  /** What system.sh has made. */
  readonly system: string;
  /** What product.sh has made, and the disk with the image. */
  readonly product: string;
  /** The disks and logs of this guest. */
  readonly own: string;
}

export const onHost = (script: string): Promise<string> =>
  toolOutput('sh', ['-ec', script], { withinMs: PATIENCE_MS });

export class Guest {
  readonly folders: Folders;
  #qemu: ChildProcess | undefined;

  constructor(folders: Folders) {
    this.folders = folders;
  }

  /** Boots from a copy of a system disk. Docker's volumes are on a second disk, which is empty. */
  async start(disk: string): Promise<void> {
    await onHost(`cd '${this.folders.own}'; cp --sparse=always '${disk}' root.img
      mke2fs -q -t ext4 -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 data.img 8G; cp --sparse=always data.img data.before
      ip link set lo up; ip tuntap add guest mode tap; ip address add ${HOST_ADDRESS}/24 dev guest; ip link set guest up`);
    await this.#boot();
  }

  /** Runs a script of bash as root, in the checkout, and fails with it. Returns its output and its errors, trimmed. */
  async sh(script: string, withinMs = PATIENCE_MS): Promise<string> {
    const socket = connect({ host: GUEST_ADDRESS, port: 22, signal: AbortSignal.timeout(withinMs) });
    socket.write(
      `(set -eo pipefail; cd /usr/local/src/piazza\n${script}\n) </dev/null; printf '\\n%d' $?; exit\n`,
    );
    const [, output = '', status] = /^([^]*)\n(\d+)$/.exec(await text(socket)) ?? [];
    if (status !== '0')
      throw new Error(`in the guest, ${script}\nended with ${status ?? 'no status'}: ${output}`);
    return output.trim();
  }

  /** Repeats a script until it succeeds, with a pause of a second of the guest's time. */
  async until(script: string, tries = 120): Promise<void> {
    await this.sh(
      `for try in $(seq ${tries}); do said=$({ ${script}; } 2>&1) && exit; sleep 1; done; echo "$said"; exit 1`,
    );
  }

  /** Offers a port of the guest's loopback at its own address. */
  async forward(port: number): Promise<void> {
    await this.sh(
      `systemd-run --quiet socat TCP-LISTEN:${port},bind=${GUEST_ADDRESS},fork,reuseaddr,nodelay TCP:127.0.0.1:${port},nodelay`,
    );
    await this.until(`ss --listening --tcp --no-header src ${GUEST_ADDRESS}:${port} | grep .`);
  }

  /** Ends the machine, and returns its system disk. */
  async shutDown(): Promise<string> {
    await this.sh('systemctl stop docker.socket docker containerd; sync');
    await this.#kill();
    return join(this.folders.own, 'root.img');
  }

  /** The disk of the volumes also loses what it had not flushed. Returns the number of those writes. */
  async cutPowerAndBoot(): Promise<number> {
    await this.#kill();
    const [log, before, data] = ['writes.log', 'data.before', 'data.img'].map((name) =>
      join(this.folders.own, name),
    );
    const dropped = applyFlushedWrites(log, before);
    renameSync(before, data);
    await onHost(`cp --sparse=always '${data}' '${before}'`);
    await this.#boot();
    return dropped;
  }

  async #boot(): Promise<void> {
    const { system, product, own } = this.folders;
    writeFileSync(join(own, 'writes.log'), '');
    // A merged request can have more buffers than the log of writes takes, and would fail.
    const disk = (name: string, options: string) => [
      ['-blockdev', `node-name=${name},${options}`],
      ['-device', `virtio-blk-pci,drive=${name},discard=off,write-zeroes=off,request-merging=off`],
    ];
    const file = (key: string, path: string) =>
      `${key}.driver=file,${key}.filename=${path},${key}.cache.no-flush=on`;
    const options = [
      '-accel tcg,tb-size=1024 -icount shift=0 -cpu Nehalem -smp 1 -m 8192 -nodefaults -display none -no-reboot'.split(
        ' ',
      ),
      ['-kernel', join(system, 'vmlinuz'), '-initrd', join(system, 'initrd'), '-append', KERNEL_OPTIONS],
      ...disk('root', `driver=raw,${file('file', 'root.img')}`),
      ...disk('local', `driver=raw,read-only=on,${file('file', join(product, 'local.img'))}`),
      ...disk('data', `driver=blklogwrites,${file('file', 'data.img')},${file('log', 'writes.log')}`),
      [
        '-netdev',
        'tap,id=link,ifname=guest,script=no,downscript=no',
        '-device',
        'virtio-net-pci,netdev=link,romfile=',
      ],
      [
        '-device',
        'virtio-rng-pci',
        '-chardev',
        'file,id=log,path=console.log,append=on',
        '-serial',
        'chardev:log',
      ],
    ];
    const qemu = (this.#qemu = spawn('qemu-system-x86_64', options.flat(), { cwd: own, stdio: 'inherit' }));
    const isOver = async () => qemu.exitCode !== null || (await this.sh('echo up', 10_000)) === 'up';
    await until('booted', isOver, { withinMs: PATIENCE_MS, pollMs: 2_000 });
    if (qemu.exitCode !== null) throw new Error('the guest has not booted');
  }

  async #kill(): Promise<void> {
    this.#qemu.kill('SIGKILL');
    await once(this.#qemu, 'exit');
  }
}
