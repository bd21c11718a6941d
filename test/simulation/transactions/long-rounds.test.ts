/** Rounds that take seconds, and the clients that wait for them or give up. */
import { expect } from 'chai';

import { decoded } from '../../../src/common/wire/layout.ts';
import { GIVEN_UP_MS } from '../../../src/redis/frontend/connections/input-end.ts';
import { ROUND_MESSAGE } from '../../../src/redis/rounds/steps.ts';
import type { PeerMessage } from '../../../src/slave/peers/messages.ts';
import { Port, type Wire } from '../port.ts';
import { heldMessages } from './held.ts';
import { increment } from './scene-commands.ts';
import { type Call, Scene } from './scene.ts';

function hasPieces(message: PeerMessage): boolean {
  const round = message.kind === 'round' ? decoded(ROUND_MESSAGE, message.bytes) : undefined;
  return (
    round?.kind === 'steps' &&
    round.steps.some(({ order }) => order.kind === 'run' && order.pieces.length > 0)
  );
}

const abandonedIn = ({ ring }: Scene): number =>
  ring.conductor.commands.rounds.conductor.meter.usage.abandoned;

/** A script at the first gateway that follows a chain of undeclared keys at the owner of `b`. Each takes 50 ms, until `end`. */
function longScript(scene: Scene): { readonly call: Call; readonly end: () => void } {
  const { ring, a, b } = scene;
  const { peers } = ring.cluster;
  const send = peers.send.bind(peers);
  let delayMs = 50;
  peers.send = (from, to, message) =>
    delayMs > 0 && message.kind === 'round' && from === scene.ownerOf(b)
      ? ring.world.in(delayMs, () => send(from, to, message))
      : send(from, to, message);
  const script = "for at = 1, 300 do redis.call('GET', ARGV[1] .. math.random(1e9)) end return 'done'";
  const call = scene.send(0, ['EVAL', script, 2, `{${a}}long`, `{${b}}long`, `{${b}}`]);
  ring.pass(600);
  return { call, end: () => void (delayMs = 0) };
}

describe('a job that is given up', () => {
  const pipeline = ({ a, b }: Scene) => [`SET {${a}}x old`, `SET {${b}}y old`];

  /** The client gives up at the second gateway, and writes again at the first. */
  function giveUp(scene: Scene, leave = (wire: Wire): void => wire.close()): void {
    const { ring } = scene;
    const wire = new Port(ring.gateways[1], ring.cluster.settings.failureTimeoutMs, 16).connect();
    wire.send(pipeline(scene));
    ring.pass(GIVEN_UP_MS + 10);
    leave(wire);
    ring.pass(10);
  }

  function expectNotRun(scene: Scene, goOn: () => void): void {
    const [x, y] = [`{${scene.a}}x`, `{${scene.b}}y`];
    expect(scene.say('SET', x, 'new')).to.equal('OK');
    goOn();
    scene.ring.pass(1_000);
    expect(scene.say('MGET', x, y)).to.deep.equal(['new', null]);
  }

  it('does not run when the long round before it has ended', () => {
    const scene = new Scene();
    const long = longScript(scene);
    giveUp(scene);
    expectNotRun(scene, long.end);
    expect([long.call.wait(), abandonedIn(scene)]).to.deep.equal(['done', 0]);
  });

  it('does not run if its recall was lost with a link', () => {
    const scene = new Scene();
    const long = longScript(scene);
    giveUp(scene, (wire) => {
      scene.ring.gateways[1].openLink(scene.ring.conductor.id).lose();
      wire.close();
    });
    expectNotRun(scene, long.end);
  });

  it('does not run if its gateway has died', () => {
    const scene = new Scene();
    const long = longScript(scene);
    giveUp(scene, () => scene.ring.cluster.crashServer(scene.ring.cluster.servers[1]));
    expectNotRun(scene, long.end);
  });

  it('is not decided if its last step was late at an owner', () => {
    const scene = new Scene();
    const { ring } = scene;
    const long = longScript(scene);
    const wire = new Port(ring.gateways[1], ring.cluster.settings.failureTimeoutMs, 16).connect();
    wire.send(pipeline(scene));
    ring.pass(GIVEN_UP_MS + 10);
    const run = heldMessages(
      ring.cluster,
      (message, _, to) => to === scene.ownerOf(scene.a).id && hasPieces(message),
    );
    long.end();
    ring.passUntil('the last step is sent', () => (run.hasAny ? [] : ['no step']));
    ring.pass(20);
    wire.close();
    ring.pass(10);
    expectNotRun(scene, () => run.release());
  });

  it('runs if its client wants no replies, and has waited for one that has sent and closed', () => {
    const scene = new Scene();
    const { ring, a, b } = scene;
    const long = longScript(scene);
    const port = new Port(ring.gateways[1], ring.cluster.settings.failureTimeoutMs, 16);
    const counts = ['CLIENT REPLY OFF', `INCR {${a}}hits`, `INCR {${b}}hits`];
    port.connect().send(counts).close();
    ring.pass(10);
    const wire = port.connect().send(counts);
    ring.pass(2 * GIVEN_UP_MS);
    wire.close();
    ring.pass(100);
    long.end();
    ring.pass(2_000);
    expect(scene.say('MGET', `{${a}}hits`, `{${b}}hits`)).to.deep.equal(['2', '2']);
  });

  it('does not run if its client has turned replies on again, and has waited for another', () => {
    const scene = new Scene();
    const { ring, a, b } = scene;
    const long = longScript(scene);
    const port = new Port(ring.gateways[1], ring.cluster.settings.failureTimeoutMs, 16);
    port
      .connect()
      .send([`INCR {${a}}hits`, `INCR {${b}}hits`])
      .close();
    ring.pass(10);
    const wire = port.connect().send(['CLIENT REPLY OFF', ...pipeline(scene), 'CLIENT REPLY ON']);
    ring.pass(2 * GIVEN_UP_MS);
    wire.close();
    expectNotRun(scene, long.end);
  });

  it('runs if its client wants no replies', () => {
    const scene = new Scene();
    const { ring, a, b } = scene;
    const long = longScript(scene);
    const wire = new Port(ring.gateways[1], ring.cluster.settings.failureTimeoutMs, 16).connect();
    wire.send(['CLIENT REPLY OFF', `INCR {${a}}hits`, `INCR {${b}}hits`]);
    ring.pass(2 * GIVEN_UP_MS);
    wire.close();
    ring.pass(100);
    long.end();
    ring.pass(1_000);
    expect(scene.say('MGET', `{${a}}hits`, `{${b}}hits`)).to.deep.equal(['1', '1']);
  });
});

describe('a long round', () => {
  it('outlasts a short pause of an owner, and so do those that wait for it', () => {
    const scene = new Scene();
    const long = longScript(scene);
    const others = [increment(scene), increment(scene)];
    scene.ring.pass(10_000);
    scene.ownerOf(scene.b).process.pause(400, false);
    scene.ring.pass(1_000);
    long.end();
    expect([long.call.wait(), abandonedIn(scene)]).to.deep.equal(['done', 0]);
    expect(others.map((call) => call.wait()[0])).to.have.members([1, 2]);
  });

  it('keeps its holds while the messages of its conductor are late', () => {
    const scene = new Scene();
    const long = longScript(scene);
    scene.ring.pass(2_000);
    const late = scene.hold('lend', scene.b);
    scene.ring.pass(1_500);
    late.release();
    long.end();
    expect([long.call.wait(), abandonedIn(scene)]).to.deep.equal(['done', 0]);
  });

  it('is tried again after an obstacle, however long it has run', () => {
    const scene = new Scene();
    const long = longScript(scene);
    scene.ring.pass(10_000);
    scene.dropHold(scene.b);
    long.end();
    expect([long.call.wait(), abandonedIn(scene)]).to.deep.equal(['done', 1]);
  });

  it('waits no longer for an owner that has been replaced', () => {
    const scene = new Scene();
    const { ring } = scene;
    longScript(scene);
    ring.pass(8_000);
    const owner = scene.ownerOf(scene.b);
    owner.process.pause(7_000, false);
    ring.pass(3_000);
    expect([scene.ownerOf(scene.b) === owner, abandonedIn(scene) > 0]).to.deep.equal([false, true]);
  });
});
