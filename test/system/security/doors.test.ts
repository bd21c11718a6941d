/** Finds the routes and subcommands that `doors-table.ts` lacks, and tries every door of one machine. The deep tier tries the rest. */
import { readdirSync, readFileSync } from 'node:fs';

import { expect } from 'chai';

import { dashboardFiles } from '../../../src/coordination/io/web/dashboard-files.ts';
import { piazzaSubcommands } from '../../../src/redis/resp/piazza/subcommands.ts';
import { ROUTES, SUBCOMMANDS } from './doors-table.ts';
import { describeDoors } from './doors-trials.ts';

const WEB = 'src/coordination/io/web';

describe('the table of doors', () => {
  it('has every HTTP route', () => {
    const sources = readdirSync(WEB).map((file) => readFileSync(`${WEB}/${file}`, 'utf8'));
    const named = sources.flatMap((source) => source.match(/(?<=')\/[\w./-]*(?=')/g) ?? []);
    const files = dashboardFiles(new URL(import.meta.url), () => undefined).keys();
    expect([...ROUTES.keys()]).to.have.members([...new Set([...named, ...files])]);
  });

  it('has every subcommand of PIAZZA', () => {
    expect([...SUBCOMMANDS.keys()]).to.have.members(piazzaSubcommands.map(({ name }) => name));
  });
});

describeDoors([['users', ['one']]]);
