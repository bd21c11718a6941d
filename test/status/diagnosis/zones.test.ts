import { expect } from 'chai';

import { linesOf, type Scene, statusOf } from './scenes.ts';

const on = (kernelBoot: string) => ({ usage: { kernelBoot } });

const notesOf = (scene: Scene): readonly string[] => linesOf(scene).filter((line) => line.includes('kernel'));

describe('the diagnosis of machines that fail together', () => {
  it('notes containers of one host', () => {
    expect(notesOf({ a: on('one'), b: on('other'), c: on('one') })).to.deep.equal([
      'note machines: the machines a:6379, c:6379 share a kernel, so they run on one host, and fail together → ' +
        'to survive the loss of that host, give each a host of its own, or give them the same --zone',
    ]);
  });

  it('says nothing of different or unknown kernels', () => {
    expect(notesOf({ a: on('one'), b: on('other') })).to.deep.equal([]);
    expect(notesOf({ a: on('one') })).to.deep.equal([]);
  });

  it('says nothing of several programs that count as one machine', () => {
    const slaves = statusOf().slaves.map(({ id }) => id);
    const machines = [{ address: 'a', servers: statusOf().machines[0].servers, slaves }];
    expect(notesOf({ a: on('one'), b: on('one'), status: { machines } })).to.deep.equal([]);
  });

  it('says nothing of machines at loopback addresses', () => {
    const at = (address: string) => ({ slave: { address }, ...on('one') });
    expect(notesOf({ a: at('127.0.0.1:6379'), b: at('127.0.0.2:6379') })).to.deep.equal([]);
  });
});
