/** The environment of a program under test, which must not depend on who runs the tests. */
import { NO_CLOUD } from '../cloud-guard.ts';

/** Settings and trusted certificates come from the tests alone. To load the machine's certificates also slows down each start. */
export const programEnvironment = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries({ ...NO_CLOUD, ...env }).filter(
      ([name]) => !name.startsWith('PIAZZA_') && name !== 'NODE_EXTRA_CA_CERTS',
    ),
  );
