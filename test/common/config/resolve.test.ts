/** Precedence, and what a person is told. */
import { expect } from 'chai';

import { resolve, type Sources } from '../../../src/common/config/resolve.ts';
import { programs } from '../../../src/common/config/schema.ts';
import type { CoordinationConfig, SlaveConfig } from '../../../src/common/config/schema.ts';

const nothing: Sources = { commandLine: {}, env: {} };

function coordination(sources: Partial<Sources>): CoordinationConfig {
  const outcome = resolve('coordination-server', { ...nothing, ...sources });
  if (outcome.kind === 'complaints') throw new Error(outcome.complaints.join('\n'));
  return outcome.config;
}

function slave(sources: Partial<Sources>): SlaveConfig {
  const outcome = resolve('slave-server', { ...nothing, ...sources });
  if (outcome.kind === 'complaints') throw new Error(outcome.complaints.join('\n'));
  return outcome.config;
}

function complaints(
  program: 'coordination-server' | 'slave-server',
  sources: Partial<Sources>,
): readonly string[] {
  const outcome = resolve(program, { ...nothing, ...sources });
  return outcome.kind === 'complaints' ? outcome.complaints : [];
}

const warnings = (sources: Partial<Sources>): readonly string[] => {
  const outcome = resolve('coordination-server', { ...nothing, ...sources });
  return outcome.kind === 'config' ? outcome.warnings : ['no config'];
};

const file = (content: unknown): Sources['file'] & object => ({
  name: 'piazza.json',
  text: JSON.stringify(content),
});

describe('an option with an alias', () => {
  const sourcesOf = (values: Record<string, string>): readonly Partial<Sources>[] => {
    const entries = Object.entries(values);
    return [
      { commandLine: values },
      { env: Object.fromEntries(entries.map(([name, value]) => [`PIAZZA_${name.toUpperCase()}`, value])) },
      { file: file(values) },
      { lines: new Map(entries.map(([name, raw]) => [name, { raw, place: `redis.conf: ${name}` }])) },
    ];
  };

  it('is taken under either name, or both, from every source', () => {
    const spellings = [{ lease: '400' }, { promise: '400' }, { lease: '400', promise: '400' }];
    for (const sources of spellings.flatMap(sourcesOf)) {
      expect(coordination(sources).leaseMs).to.equal(400);
      expect(warnings(sources)).to.deep.equal([]);
    }
  });

  it('is refused if one source gives the two names different values', () => {
    const found = sourcesOf({ lease: '400', promise: '300' }).flatMap((sources) =>
      complaints('coordination-server', sources),
    );
    expect(found).to.deep.equal(
      [
        '--lease 400 and --promise 300',
        'PIAZZA_LEASE=400 and PIAZZA_PROMISE=300',
        'piazza.json: "lease": "400" and piazza.json: "promise": "300"',
        'redis.conf: lease and redis.conf: promise',
      ].map((places) => `${places} are the same setting with different values: remove one of them`),
    );
  });

  it('keeps the order of the sources, whichever name each uses', () => {
    expect(coordination({ commandLine: { promise: '400' }, env: { PIAZZA_LEASE: '300' } }).leaseMs).to.equal(
      400,
    );
    expect(coordination({ env: { PIAZZA_LEASE: '300' }, file: file({ promise: 200 }) }).leaseMs).to.equal(
      300,
    );
  });

  it('is quoted as it was typed', () => {
    const [complaint] = complaints('coordination-server', { commandLine: { window: 'x' } });
    expect(complaint).to.match(/^--window x: /);
  });
});

describe('a setting', () => {
  const commandLine = { port: '1001' };
  const env = { PIAZZA_PORT: '1002' };
  const inFile = file({ port: 1003 });

  it('comes from the command line before all', () => {
    expect(coordination({ commandLine, env, file: inFile }).port).to.equal(1001);
  });

  it('comes from the environment before the file', () => {
    expect(coordination({ env, file: inFile }).port).to.equal(1002);
  });

  it('comes from the file before its default', () => {
    expect(coordination({ file: inFile }).port).to.equal(1003);
    expect(coordination({}).port).to.equal(7000);
  });

  it('may be another from another place', () => {
    const config = coordination({
      commandLine,
      env: { PIAZZA_HOST: 'db1', PIAZZA_SECRET_FILE: 'secret' },
      file: file({ replicas: 'all' }),
    });
    expect(config).to.include({ port: 1001, host: 'db1', replicas: 'all' });
  });
});

describe('a derived default', () => {
  it('follows the setting that it derives from', () => {
    expect(coordination({ commandLine: { port: '8000' } })).to.include({ peerPort: 18_000, httpPort: 8080 });
    expect(slave({ commandLine: { id: 's7', host: 'db7', 'secret-file': 'secret' } })).to.include({
      dir: './piazza-data/s7',
      advertise: 'db7',
    });
    expect(slave({ commandLine: { id: 's7', port: '7001' } })).to.include({
      peerPort: 17_001,
      readPort: 8001,
      nodePort: 17_501,
    });
  });

  it('is picked by the system where the port is, or where the sum would be no port', () => {
    expect(coordination({ commandLine: { port: '0' } })).to.include({ peerPort: 0, httpPort: 0 });
    expect(coordination({ commandLine: { port: '55535' } }).peerPort).to.equal(65_535);
    expect(coordination({ commandLine: { port: '55536' } }).peerPort).to.equal(0);
    expect(slave({ commandLine: { id: 's1' } })).to.include({ peerPort: 0, readPort: 0, nodePort: 0 });
  });

  it('gives way to what was given', () => {
    expect(coordination({ commandLine: { 'peer-port': '9' } })).to.include({ port: 7000, peerPort: 9 });
  });
});

describe('a complaint', () => {
  it('names the place as it was written', () => {
    const wrong = 'must be a whole number from 0 to 65535';
    expect(complaints('coordination-server', { commandLine: { port: 'abc' } })).to.deep.equal([
      `--port abc: ${wrong}`,
    ]);
    expect(complaints('coordination-server', { env: { PIAZZA_PORT: 'abc' } })).to.deep.equal([
      `PIAZZA_PORT=abc: ${wrong}`,
    ]);
    expect(complaints('coordination-server', { file: file({ port: 99_999 }) })).to.deep.equal([
      `piazza.json: "port": 99999: ${wrong}`,
    ]);
  });

  it('comes with all the others', () => {
    const all = complaints('coordination-server', {
      commandLine: { prot: '1', partitions: '3' },
      env: { PIAZZA_TOKENS: '0' },
      file: file({ minCopies: 2, window: 'long' }),
    });
    expect(all).to.have.lengthOf(5);
    expect(all[0]).to.equal('unknown option --prot; did you mean --port?');
    expect(all[1]).to.equal('piazza.json: unknown setting "minCopies"; did you mean min-copies?');
  });

  it('is made of what is missing', () => {
    expect(complaints('slave-server', {})[0]).to.match(/^--id or PIAZZA_ID is required: /);
    expect(slave({ env: { PIAZZA_ID: 's1' } }).id).to.equal('s1');
  });

  it('is not made of a zone that nobody named', () => {
    expect(slave({ commandLine: { id: 's1' } }).zone).to.equal(undefined);
    expect(slave({ commandLine: { id: 's1', zone: 'rack-1' } }).zone).to.equal('rack-1');
    expect(complaints('slave-server', { commandLine: { id: 's1', zone: 'room 1' } })).to.deep.equal([
      '--zone room 1: must be 1 to 64 of A-Z a-z 0-9 . _ -, the first a letter or digit',
    ]);
  });

  it('is made of an option that was repeated, but not of an address', () => {
    expect(complaints('slave-server', { commandLine: { id: ['a', 'b'] } })).to.deep.equal([
      '--id a --id b: must be given only once',
    ]);
    const { coordination: servers } = slave({ commandLine: { id: 'a', coordination: ['a:1', 'b:2'] } });
    expect(servers).to.have.lengthOf(2);
  });

  it('is made of a file that is no object, and of names that only look known', () => {
    for (const content of [7, 'port', [], null]) {
      expect(complaints('coordination-server', { file: file(content) })).to.deep.equal([
        'piazza.json: must contain a single JSON object with settings',
      ]);
    }
    const strange = { name: 'piazza.json', text: '{ "__proto__": 1, "constructor": 2 }' };
    expect(complaints('coordination-server', { file: strange })).to.have.lengthOf(2);
    expect(complaints('coordination-server', { file: { name: 'f', text: '{' } })[0]).to.match(
      /^f: not valid JSON: /,
    );
  });
});

describe('a text', () => {
  it('means the same with blanks, line ends and quotes around it', () => {
    for (const text of [' 7080 ', '7080\n', '7080\r', '"7080"', " '7080'\r\n"]) {
      expect(coordination({ env: { PIAZZA_HTTP_PORT: text } }).httpPort, text).to.equal(7080);
      expect(coordination({ commandLine: { 'http-port': text } }).httpPort, text).to.equal(7080);
      const file = { name: 'f', text: JSON.stringify({ 'http-port': text, host: ' ::1 ' }) };
      expect(coordination({ file }), text).to.include({ httpPort: 7080, host: '::1' });
    }
    expect(slave({ env: { PIAZZA_ID: 's1\r', PIAZZA_DIR: '"/data" ' } })).to.include({
      id: 's1',
      dir: '/data',
    });
  });

  it('is a path as it stands if there is one of this name', () => {
    const env = { PIAZZA_DIR: '/data\r' };
    expect(coordination({ env, exists: (path) => path === '/data\r' }).dir).to.equal('/data\r');
    expect(coordination({ env, exists: (path) => path === '/data' }).dir).to.equal('/data');
  });

  it('is a password as it stands, but for its line end, and never in a complaint', () => {
    const secret = { 'secret-file': 'secret' };
    const env = { PIAZZA_PASSWORD: ' "one" \r\n' };
    expect(coordination({ env, commandLine: secret }).password).to.equal(' "one" ');
    expect(complaints('coordination-server', { env: { PIAZZA_PASSWORD: 'one\ntwo' } })).to.deep.equal([
      'PIAZZA_PASSWORD=…: must be a password, without line breaks',
    ]);
  });

  it('that is empty is refused: the default could be wrong', () => {
    for (const text of ['', ' ', '""'])
      expect(complaints('coordination-server', { env: { PIAZZA_DIR: text } })).to.deep.equal([
        'PIAZZA_DIR=: needs a value: a path',
      ]);
    expect(complaints('coordination-server', { env: { PIAZZA_PASSWORD: '' } })[0]).to.match(
      /^PIAZZA_PASSWORD=: needs/,
    );
  });
});

describe('a variable of the platform', () => {
  /** For a Service named piazza, one named piazza-http, and a container that is linked as piazza. */
  const env = {
    PIAZZA_SERVICE_HOST: '10.96.0.12',
    PIAZZA_SERVICE_PORT: '7000',
    PIAZZA_SERVICE_PORT_GATEWAY: '7000',
    PIAZZA_PORT: 'tcp://10.96.0.12:7000',
    PIAZZA_PORT_7000_TCP: 'tcp://10.96.0.12:7000',
    PIAZZA_PORT_7000_TCP_PROTO: 'tcp',
    PIAZZA_PORT_7000_TCP_PORT: '7000',
    PIAZZA_PORT_7000_TCP_ADDR: '10.96.0.12',
    PIAZZA_PORT_17000_UDP: 'udp://10.96.0.12:17000',
    PIAZZA_HTTP_SERVICE_HOST: '10.96.0.13',
    PIAZZA_HTTP_PORT: 'tcp://[fd00::13]:7080',
    PIAZZA_NAME: '/web/piazza',
    PIAZZA_ENV_PIAZZA_DIR: '/data',
  };

  it('is no setting, and no reason for a warning', () => {
    expect(coordination({ env })).to.include({ port: 7000, httpPort: 7080 });
    expect(coordination({ env, file: file({ port: 7100 }) }).port).to.equal(7100);
    expect(warnings({ env })).to.deep.equal([]);
  });

  it('is not one that only looks a little like it', () => {
    expect(complaints('coordination-server', { env: { PIAZZA_PORT: '10.96.0.12:7000' } })).to.have.lengthOf(
      1,
    );
    expect(warnings({ env: { PIAZZA_NAME: 's1', PIAZZA_OTHER_PORT: '7' } })).to.have.lengthOf(2);
  });
});

describe('a setting that is twice in the file', () => {
  it('is a warning if the two differ', () => {
    const text = '{ "port": 1001, "host": "127.0.0.1", "port": 1002, "host": "127.0.0.1" }';
    expect(warnings({ file: { name: 'f', text } })).to.deep.equal([
      'f: "port" is there twice: the last one counts',
    ]);
  });
});

describe('an unknown variable', () => {
  for (const [typed, meant] of [
    ['PROT', 'PORT'],
    ['PORTS', 'PORT'],
    ['PASWORD', 'PASSWORD'],
    ['PASSWD', 'PASSWORD'],
    ['REQUIREPASS', 'PASSWORD'],
    ['password', 'PASSWORD'],
    ['PASSWORDFILE', 'PASSWORD_FILE'],
  ])
    it(`stops the start if it is a typo, as PIAZZA_${typed} is`, () => {
      expect(complaints('coordination-server', { env: { [`PIAZZA_${typed}`]: '1' } })).to.deep.equal([
        `unknown variable PIAZZA_${typed}; did you mean PIAZZA_${meant}?`,
      ]);
    });

  it('is a warning if it may belong to another program', () => {
    for (const name of ['PIAZZA_CI', 'PIAZZA_URL', 'PIAZZA_VERSION', 'PIAZZA_IMAGE', 'PIAZZA_TAG'])
      expect(warnings({ env: { [name]: '1', HOME: '/' } })).to.deep.equal([
        `unknown variable ${name} is ignored`,
      ]);
  });

  it('is not one that another program of the house knows', () => {
    expect(
      warnings({
        env: { PIAZZA_DURABILITY: 'os', PIAZZA_PARENT_FD: '3', PIAZZA_CONFIG: 'x', PIAZZA_KEY_FILE: 'k' },
      }),
    ).to.deep.equal([]);
  });
});

describe('the defaults', () => {
  it('are the same in every server program that has the setting, except for its mode and its places', () => {
    const own = ['port', 'partitions', 'dir', 'advertise', 'sentinelPort', 'coordination'];
    const servers = Object.values(programs).filter(({ name }) => name !== 'piazza-client');
    const all = servers.flatMap(({ settings }) => Object.entries(settings));
    for (const [name, { preset }] of all.filter(([key]) => !own.includes(key)))
      expect(preset, name).to.deep.equal(all.find(([key]) => key === name)?.[1].preset);
  });

  it('present a single partition as one Redis', () => {
    const modeOf = (commandLine: Record<string, string>): unknown => {
      const resolution = resolve('coordination-server', { commandLine, env: {} });
      return resolution.kind === 'config' ? resolution.config.gatewayMode : resolution;
    };
    const lines = [{}, { partitions: '1' }, { partitions: '1', 'gateway-mode': 'cluster' }];
    expect(lines.map(modeOf)).to.deep.equal(['cluster', 'standalone', 'cluster']);
  });
});
