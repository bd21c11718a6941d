/** The entry point of the data browser's bundle, which has its own copy of Preact. */
import { render } from 'preact';

import { Data, type DataProps } from '../parts/data.tsx';

export const show = (place: Element, props: DataProps): void => render(<Data {...props} />, place);

export const hide = (place: Element): void => render(undefined, place);
