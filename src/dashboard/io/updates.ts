/** Renders a component again whenever its data source changes. */
import { useEffect, useState } from 'preact/hooks';

export interface UpdateSource {
  /** Returns a function that unsubscribes. */
  listen(listener: () => void): () => void;
}

export function useUpdates(source: UpdateSource): void {
  const [, turn] = useState(0);
  useEffect(() => source.listen(() => turn((before) => before + 1)), [source]);
}
