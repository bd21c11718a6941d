/** Stands in for `src/redis/search/text/snowball.ts` in the browser, where each word is its own stem. */
export const snowballOf = () => ({ stem: (word: string): string => word });
