// Preloaded into a server, it makes the machine seem to have TEST_MACHINE_MIB of memory.
const os = require('node:os');

os.totalmem = () => Number(process.env.TEST_MACHINE_MIB) * 2 ** 20;
require('node:module').syncBuiltinESMExports();
