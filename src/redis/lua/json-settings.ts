/** The settings of `cjson`, which a script may change for itself. */
export interface JsonSettings {
  isSparseAllowed: boolean;
  sparseRatio: number;
  sparseSafe: number;
  encodeDepth: number;
  decodeDepth: number;
  digits: number;
  isInvalidEncoded: boolean | 'null';
  isInvalidDecoded: boolean;
  isBufferKept: boolean;
  /** Whether decoded arrays get a metatable, by which an empty one is encoded as an array again. */
  marksArrays: boolean;
}
