/** The environment of a program under test, which must not depend on who runs the tests. */
import { NO_CLOUD } from '../cloud-guard.ts';

/** Trusted certificates come from the tests alone. To load the machine's certificates also slows down each start of Node. */
export const withoutCertificates = (env = process.env): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => name !== 'NODE_EXTRA_CA_CERTS'));

/** Settings come from the tests alone, too. */
export const programEnvironment = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries({ ...NO_CLOUD, ...withoutCertificates(env) }).filter(
      ([name]) => !name.startsWith('PIAZZA_'),
    ),
  );
