import { expect } from 'chai';

import { slaveId } from '../../../src/common/ids.ts';
import {
  machinesOf,
  machineStatusOf,
  type ServerContact,
} from '../../../src/coordination/reporting/machines.ts';
import { founded } from '../../support/fakes/coordinator-bench.ts';

const HEARD = { voter: undefined, isHeard: true, isUpToDate: true };

const server = (host: string, state: ServerContact['state'], beside?: string): ServerContact => ({
  host,
  state,
  address: `${host}:1`,
  ...HEARD,
  beside: beside === undefined ? undefined : slaveId(beside),
});

/** A line for each machine, with the owner called `o` and its copy `c`. `hosts`: of these two. */
function table(
  serversOf: (owner: string, copy: string) => readonly ServerContact[],
  hosts: readonly string[],
) {
  const { bench, roles } = founded('xy');
  const slaves = new Map(roles.map((name, at) => [slaveId(name), { host: hosts[at], ...HEARD }]));
  const contacts = { servers: serversOf(roles[0], roles[1]), slaves, lists: [] };
  const { view } = bench.state;
  const records = [...view.slaves].map(
    ([id, one]) => [id, { ...one, machine: slaves.get(id)?.host }] as const,
  );
  const machines = machinesOf({ ...view, slaves: new Map(records) }, contacts).map(machineStatusOf);
  return machines.map(({ address, servers, slaves: ids }) => {
    const names = ids.map((id) => (id === roles[0] ? 'o' : 'c')).sort();
    return [address, servers.map(({ state }) => state).join() || '-', names.join() || '-'].join(' | ');
  });
}

describe('the machines of a cluster', () => {
  it('are the addresses of separate programs', () => {
    expect(table(() => [server('h10', 'down'), server('h2', 'leads')], ['h2', 'h3'])).to.deep.equal([
      'h2 | leads | o',
      'h3 | - | c',
      'h10 | down | -',
    ]);
  });

  it('are the piazza-servers, also on one host', () => {
    const rows = table(
      (owner, copy) => [server('h', 'leads', copy), server('h', 'standby', owner)],
      ['h', 'h'],
    );
    expect(rows).to.deep.equal(['host:7000 | leads | c', 'host:7000 | standby | o']);
  });

  it('keep the port for clients when their slave is forgotten', () => {
    const rows = table((owner) => [server('a', 'down', 'gone'), server('h', 'leads', owner)], ['h', 'h']);
    expect(rows).to.deep.equal(['a:7000 | down | -', 'host:7000 | leads | c,o']);
  });

  it('count a separate slave to the piazza-server on its host', () => {
    const rows = table((owner) => [server('h', 'leads', owner)], ['h', 'h']);
    expect(rows).to.deep.equal(['host:7000 | leads | c,o']);
  });
});
