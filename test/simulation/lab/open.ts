/**
 * `npm run lab -- --seed 7`: shows a run of the simulator in the browser, two seconds before it breaks.
 *
 * It takes the options with which `npm run sim` chooses a run. Without any, the laboratory opens with a calm cluster.
 */
import { parseArgs } from 'node:util';

import { linkTo } from '../../../src/dashboard/lab/link.ts';
import { serveFolder } from '../../support/folder-server.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string' },
    replication: { type: 'string' },
    servers: { type: 'string' },
    slaves: { type: 'string' },
    replicas: { type: 'string' },
    partitions: { type: 'string' },
    faults: { type: 'string' },
    port: { type: 'string', default: '0' },
  },
});

const numberOf = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : Number(text);

const setup = {
  seed: Number(values.seed),
  hasFaults: true,
  replication: values.replication,
  kinds: values.faults,
  slaves: numberOf(values.slaves),
  copies: numberOf(values.replicas),
  servers: numberOf(values.servers),
  partitions: numberOf(values.partitions),
};
const run = { setup, deeds: [], at: undefined, build: undefined };
const { port } = await serveFolder('dist/dashboard', Number(values.port));
const link = values.seed === undefined ? '' : `${linkTo(run)}&find`;
console.log(`open http://localhost:${port}/lab.html${link} in a browser; Ctrl-C ends it`);
