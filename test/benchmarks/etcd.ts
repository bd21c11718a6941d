/**
 * A cluster of three etcd, and clients that put and get in it: gRPC as its own clients speak it, one connection each.
 *
 * The messages are few and small, so they are written out here: protobuf fields of etcd's `rpc.proto`.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { HOST } from '../support/processes/cluster-processes.ts';
import { freePort } from '../support/processes/free-port.ts';
import { until } from '../support/processes/program.ts';
import { type Asker, keyOf } from './closed-load.ts';
import { type Background, inBackground, type Place } from './background.ts';

const MEMBERS = 3;

export interface Etcd {
  /** Where its leader answers. */
  readonly port: number;
  /** The leader's first. */
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

export async function startEtcd(place: Place = {}): Promise<Etcd> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-bench-etcd-'));
  const locations = await Promise.all(
    Array.from({ length: MEMBERS }, async (_, index) => ({
      name: `e${index}`,
      port: await freePort(),
      peer: `http://${HOST}:${await freePort()}`,
    })),
  );
  const all = locations.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const members = locations.map(({ name, port, peer }): Background => {
    const client = `http://${HOST}:${port}`;
    const args = [
      '--name',
      name,
      '--data-dir',
      join(dir, name),
      '--initial-cluster',
      all,
      '--listen-client-urls',
      client,
      '--advertise-client-urls',
      client,
      '--listen-peer-urls',
      peer,
      '--initial-advertise-peer-urls',
      peer,
    ];
    return inBackground('etcd', args, place);
  });
  const stop = async (): Promise<void> => {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(dir, { recursive: true, force: true });
  };
  let leader = -1;
  await until('etcd has a leader', async () => {
    const found = await Promise.all(locations.map(({ port }) => isLeader(port).catch(() => false)));
    leader = found.indexOf(true);
    return leader !== -1;
  }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  const pids = members.map(({ pid }) => pid);
  return {
    port: locations[leader]?.port ?? 0,
    pids: [...pids.slice(leader), ...pids.slice(0, leader)],
    stop,
  };
}

const PUT = '/etcdserverpb.KV/Put';
const RANGE = '/etcdserverpb.KV/Range';
const STATUS = '/etcdserverpb.Maintenance/Status';

export interface EtcdQuestion {
  readonly port: number;
  readonly keys: number;
  /** Undefined: it gets, linearizably, as is the default. */
  readonly value: Buffer | undefined;
}

export function etcdAsker({ port, keys, value }: EtcdQuestion): Asker {
  const session = connect(`http://${HOST}:${port}`);
  session.on('error', () => undefined);
  return {
    ask: () => {
      const key = bytesField(1, Buffer.from(keyOf(keys)));
      return value === undefined
        ? call(session, RANGE, key)
        : call(session, PUT, Buffer.concat([key, bytesField(2, value)]));
    },
    end: () => session.destroy(),
  };
}

/** It is, if the leader's number in its reply is its own. */
async function isLeader(port: number): Promise<boolean> {
  const session = connect(`http://${HOST}:${port}`);
  session.on('error', () => undefined);
  try {
    const status = fieldsOf(await call(session, STATUS, Buffer.alloc(0)));
    const header = status.get(1);
    const leader = status.get(4);
    return Buffer.isBuffer(header) && leader !== undefined && fieldsOf(header).get(2) === leader;
  } finally {
    session.destroy();
  }
}

/** One unary call: a byte that says "not compressed", four for the length, the message. */
function call(session: ClientHttp2Session, path: string, message: Buffer): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Buffer[] = [];
    let status: unknown;
    const note = (headers: IncomingHttpHeaders): void => {
      status ??= headers['grpc-status'];
    };
    stream.on('response', note);
    stream.on('trailers', note);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('error', reject);
    stream.on('close', () => {
      if (status === '0') resolve(Buffer.concat(chunks).subarray(5));
      else reject(new Error(`etcd answered ${path} with status ${String(status)}`));
    });
    const head = Buffer.alloc(5);
    head.writeUInt32BE(message.length, 1);
    stream.end(Buffer.concat([head, message]));
  });
}

/** Of less than 128 bytes, as all here are. */
const bytesField = (number: number, bytes: Buffer): Buffer =>
  Buffer.concat([Buffer.from([(number << 3) | 2, bytes.length]), bytes]);

/** By number: integers, and the bytes of everything else. */
function fieldsOf(message: Buffer): ReadonlyMap<number, bigint | Buffer> {
  const fields = new Map<number, bigint | Buffer>();
  let at = 0;
  const varint = (): bigint => {
    let value = 0n;
    for (let shift = 0n; ; shift += 7n) {
      const byte = message[at] ?? 0;
      at += 1;
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
  };
  while (at < message.length) {
    const tag = Number(varint());
    const value = varint();
    if ((tag & 7) === 0) {
      fields.set(tag >> 3, value);
      continue;
    }
    fields.set(tag >> 3, message.subarray(at, at + Number(value)));
    at += Number(value);
  }
  return fields;
}
