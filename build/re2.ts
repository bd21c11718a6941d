/** Stands in for `src/redis/datatypes/json/path/re2.ts` in the browser, where no client filters a document. */
export function compilePattern(): never {
  throw new Error('the laboratory has no regular expressions');
}
