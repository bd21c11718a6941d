/** The entry point of the dashboard's page. */
import { render } from 'preact';

import { App } from '../parts/app.tsx';
import { guardDoubleClicks } from './double-clicks.ts';
import { LiveUpdates } from './live.ts';
import { prepare } from './theme.ts';

prepare();
guardDoubleClicks();
const live = new LiveUpdates();
live.begin();
render(<App live={live} />, document.body);
