/** State that outlasts a reload of the page. Each browser tab has its own, which ends with the tab. */
import { useState } from 'preact/hooks';

function keptAs<Value>(name: string, initial: Value): Value {
  try {
    const text = sessionStorage.getItem(name);
    return text === null ? initial : (JSON.parse(text) as { value: Value }).value; // `useTabState` has written it.
  } catch {
    return initial;
  }
}

/** Like `useState`, for values that JSON can hold. A value of another shape needs another `name`. */
export function useTabState<Value>(name: string, initial: Value): readonly [Value, (value: Value) => void] {
  const [value, set] = useState(() => keptAs(`piazza-${name}`, initial));
  const keep = (changed: Value): void => {
    set(changed);
    try {
      sessionStorage.setItem(`piazza-${name}`, JSON.stringify({ value: changed }));
    } catch {
      // Storage is disabled or full, so the value holds until the next reload.
    }
  };
  return [value, keep];
}

export function forgetTabState(): void {
  try {
    sessionStorage.clear();
  } catch {
    // Storage is disabled, so nothing is kept.
  }
}
