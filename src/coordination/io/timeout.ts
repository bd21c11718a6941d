/** A timeout for a promise. */

/** Resolves with undefined if `value` takes longer than `msMax`. */
export async function inTime<Value>(value: Promise<Value>, msMax: number): Promise<Value | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => {
      resolve(undefined);
    }, msMax);
  });
  try {
    return await Promise.race([value, late]);
  } finally {
    clearTimeout(timer);
  }
}
