import { writeFileSync } from 'node:fs';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
writeFileSync('/tmp/console/secret', '0123456789abcdef0123456789abcdef0123456789ab\n', { mode: 0o600 });
writeFileSync('/tmp/console/pw', 'pw0123456789\n', { mode: 0o600 });
const servers = await startPiazzaServers(1, [
  '--secret-file',
  '/tmp/console/secret',
  '--password-file',
  '/tmp/console/pw',
]);
try {
  const [s] = servers;
  const post = async (p, b, u = 'default:pw0123456789') => {
    const r = await fetch(`http://${s.host}:${s.httpPort}/${p}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: 'Basic ' + btoa(u) },
      body: JSON.stringify(b),
    });
    const t = await r.text();
    console.log(r.status, t);
    return t;
  };
  const [{ address: server }] = JSON.parse(await post('servers', {}));
  await post('console', {
    server,
    commands: ['acl setuser v on >x +piazza|status +get ~a', 'slowlog len', 'set b 1'],
  });
  await post('console', { server, commands: ['get a', 'get b', 'slowlog get', 'set a 1'] }, 'v:x');
  await post('console', { server, commands: ['piazza reader', 'get b'] }, 'v:x');
  await post('console', { server, commands: ['get a'] }, 'v:wrong');
} finally {
  await removeAll(servers);
}
