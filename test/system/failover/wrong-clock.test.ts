/** A machine's clock is a day ahead for a while: no key goes before its time. */
/* eslint-disable eslint-js/no-restricted-syntax -- The servers' wrong clocks are compared with the right one. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { jumpingClock, needs, says } from '../../nemesis/faults/clock.ts';
import { freePort } from '../../support/processes/free-port.ts';
import { Program } from '../../support/processes/program.ts';

const DAY_S = 24 * 3_600;

describe('a wall clock that is a day ahead for a while', function () {
  let dir: string;
  let client: Redis | undefined;
  const programs: Program[] = [];

  before(function () {
    if (needs({ hasFile: existsSync }) !== undefined) this.skip();
    dir = mkdtempSync(join(tmpdir(), 'piazza-wrong-clock-'));
  });

  after(async () => {
    client?.disconnect();
    await Promise.all(programs.map((program) => program.kill()));
    if (dir !== undefined) rmSync(dir, { recursive: true, force: true });
  });

  /** All servers' clocks are wrong by so much, or right. */
  const setClocks = (seconds: number): void => writeFileSync(join(dir, 'clock'), says(seconds));

  /** The time of the server: it reads its clock once a second. */
  async function clocksAreWrongBy(redis: Redis, seconds: number): Promise<void> {
    setClocks(seconds);
    const isThere = async (): Promise<boolean> =>
      Math.abs(Number((await redis.time())[0]) - Date.now() / 1_000 - seconds) < 60;
    while (!(await isThere())) await redis.ping();
  }

  const inHalfAnHour = (): number => Math.floor(Date.now() / 1_000) + 1_800;

  it('costs no key its life, and instants mean what they say', async () => {
    setClocks(0);
    const args = ['--with-slaves', '2', '--dir', join(dir, 'coordination'), '--port', `${await freePort()}`];
    const program = new Program('coordination-server', args, {
      ...process.env,
      ...jumpingClock(join(dir, 'clock')),
    });
    programs.push(program);
    const [, port = ''] = /^ready port=(\d+) /.exec(await program.line('ready ')) ?? [];
    const redis = (client = new Redis({ port: Number(port), maxRetriesPerRequest: null }));
    const names = (start: string): string[] => Array.from({ length: 40 }, (_, index) => `${start}${index}`);
    const areThere = (start: string): Promise<number> => redis.exists(...names(start));

    for (const name of names('before')) await redis.set(name, 'x', 'EX', 1_800);
    await clocksAreWrongBy(redis, DAY_S);
    for (const name of names('meanwhile')) await redis.set(name, 'x', 'EXAT', inHalfAnHour());
    await clocksAreWrongBy(redis, 0);
    const instant = inHalfAnHour();
    for (const name of names('after')) await redis.set(name, 'x', 'EXAT', instant);

    expect(await areThere('before')).to.equal(40);
    expect(await areThere('meanwhile')).to.equal(40);
    expect(await areThere('after')).to.equal(40);
    expect(await redis.expiretime('after0')).to.equal(instant);
    await redis.expireat('after0', Math.floor(Date.now() / 1_000) - 1);
    expect(await areThere('after')).to.equal(39);
  });
});
