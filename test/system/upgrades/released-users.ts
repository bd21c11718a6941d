/** The users in the directories of `released-data.test.ts`. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

/** A password was replaced, rights were taken away, one user was turned off, and one was deleted. */
export async function checkChangedUsers(redis: Redis): Promise<void> {
  await redis.select(0);
  for (const [name, password] of Object.entries({ rotated: 'revoked', disabled: 'off', removed: 'gone' }))
    expect(await redis.auth(name, password).catch(String), name).to.contain('WRONGPASS');
  expect([await redis.auth('rotated', 'current'), await redis.auth('narrowed', 'narrow')]).to.eql([
    'OK',
    'OK',
  ]);
  expect(await redis.get('key1')).to.equal('value1');
  for (const denied of [() => redis.get('plain'), () => redis.del('key1')])
    expect(await denied().catch(String)).to.contain('NOPERM');
}

/** The restart of the only machine ends the change that CONFIG REWRITE has not saved. */
export async function checkSavedUsers(redis: Redis): Promise<void> {
  expect(await redis.auth('saved', 'unsaved').catch(String)).to.contain('WRONGPASS');
  expect(await redis.auth('saved', 'kept')).to.equal('OK');
}
