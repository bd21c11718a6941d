/**
 * Keeps every test and trial from a cloud's metadata address, and from the credentials of whoever runs them. AWS' chain of
 * credentials asks that address when it finds nothing else. Importing this file changes the environment, which children inherit.
 */

const IS_OF_CLOUD = /^(AWS_|(https?|all|no)_proxy$)/i;

for (const name of Object.keys(process.env))
  if (IS_OF_CLOUD.test(name)) Reflect.deleteProperty(process.env, name);

export const NO_CLOUD = {
  AWS_EC2_METADATA_DISABLED: 'true',
  // For a test that lifts the line above, and forgets its mock: nothing listens there.
  AWS_EC2_METADATA_SERVICE_ENDPOINT: 'http://127.0.0.1:1',
  AWS_CONFIG_FILE: '/dev/null',
  AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
} as const;

Object.assign(process.env, NO_CLOUD);
