/**
 * The entry point of the laboratory, a page that simulates a cluster in the browser. It opens the simulation run that
 * the URL's fragment describes, and keeps the fragment up to date.
 */
import { render } from 'preact';

import { prepare } from '../../io/theme.ts';
import { linkTo, runOf, USUAL } from '../link.ts';
import { Page } from '../parts/page.tsx';
import { Lab } from './lab.ts';

/** The version of the simulation's code. The bundler substitutes its value. */
declare const BUILD: string;

prepare();
const lab = new Lab();
const { setup, deeds, at, isSearch, build } = runOf(location.hash);
const isOther = build !== undefined && build !== BUILD;
const remark = isOther
  ? 'This link is from another version of Piazza, so the run may be different.'
  : undefined;
// The path is `/lab` only if a Piazza server serves the page. A standalone copy has a file name, and no dashboard.
const hasDashboard = location.pathname.endsWith('/lab');

if (location.hash === '') void lab.open({ seed: 1, ...USUAL });
else if (isSearch) void lab.search(setup);
else void lab.open(setup, deeds, at);

lab.listen(() => {
  if (lab.isPlaying || lab.isBusy) return;
  const run = { setup: lab.setup, deeds: lab.deeds, at: Math.round(lab.at), build: BUILD };
  history.replaceState(undefined, '', linkTo(run));
});
render(<Page lab={lab} hasDashboard={hasDashboard} remark={remark} />, document.body);
