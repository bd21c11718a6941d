/** The entry point of the dashboard's page. */
import { render } from 'preact';

import { App } from '../parts/app.tsx';
import { Live } from './live.ts';
import { prepare } from './theme.ts';

prepare();
const live = new Live();
live.begin();
render(<App live={live} />, document.body);
