/** A minimal XML reader for S3's responses. It assumes that inner elements have no attributes. */

const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** The contents of each element with this name. */
export const elementsOf = (name: string, xml: string): readonly string[] =>
  Array.from(xml.matchAll(new RegExp(`<${name}>(.*?)</${name}>`, 'gs')), ([, inside = '']) => inside);

/** The text of the first element of this name that has no elements inside. */
export const textOf = (name: string, xml: string): string | undefined =>
  new RegExp(`<${name}>([^<]*)</${name}>`)
    .exec(xml)?.[1]
    ?.replaceAll(/&(?:#(x[\da-f]{1,5}|\d{1,6})|(\w+));/gi, (all, code?: string, word?: string) =>
      code === undefined
        ? (ENTITIES[word ?? ''] ?? all)
        : String.fromCodePoint(Number(code.replace(/x/i, '0x'))),
    );
