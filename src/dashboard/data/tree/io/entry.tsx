/**
 * The entry point of the JSON tree's bundle.
 *
 * It has its own Preact, and shares only `show` with the dashboard's bundle. So it also works in a page that was opened
 * before an upgrade. The tree has no timer and no listener outside of its element, and so needs no removal.
 */
import { render } from 'preact';

import type { ValueProps } from '../../parts/fields.tsx';
import { Tree } from '../parts/tree.tsx';

document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: 'tree.css' }));

export const show = (place: Element, props: ValueProps): void => render(<Tree {...props} />, place);
