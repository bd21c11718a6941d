/**
 * The entry point of the JSON tree's bundle.
 *
 * This bundle has its own copy of Preact, and its only interface to the dashboard's bundle is `show`. So it also works
 * in a page that was opened before a server upgrade. The tree has no timers, and no listeners outside its element, so
 * it needs no unmounting.
 */
import { render } from 'preact';

import type { ValueProps } from '../../parts/fields.tsx';
import { Tree } from '../parts/tree.tsx';

document.head.append(Object.assign(document.createElement('link'), { rel: 'stylesheet', href: 'tree.css' }));

export const show = (place: Element, props: ValueProps): void => render(<Tree {...props} />, place);
