import { talk } from './talk.ts';

const HASHES = String.raw`
  FT.CREATE i PAYLOAD_FIELD pay SCHEMA t TEXT s TEXT SORTABLE n NUMERIC place AS p GEO → OK
  HSET a t red,boats s Zoe n 2.0 pay one → 4
  HSET b t boat,the,red,boat s adam n 10 place 1,1 → 4
  HSET c t Sail s boat n 2 place 9,9 → 4
  HSET d x\xff \xfe → 1`;

const DOCUMENTS = `
  FT.CREATE i ON JSON SCHEMA $.n AS n NUMERIC $.g[*] AS g TAG $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2 → OK
  JSON.SET a $ {"n":1,"g":["x","y"],"v":[3],"yes":true,"no":null} → OK
  JSON.SET b $ {"n":2,"v":[2]} → OK
  JSON.SET c $ {"n":3,"v":[5]} → OK`;

const nearest = (name: string): string =>
  String.raw`*=>[KNN\x202\x20@v\x20$q\x20AS\x20${name}] PARAMS 2 q \x00\x00\x00\x00 DIALECT 2`;

describe('FT.SEARCH', () => {
  it('shows a whole hash without its payload, and the sort key first', () => {
    talk(
      HASHES,
      String.raw`
      FT.SEARCH i zoe → [1 "a" {t:"red,boats" s:"Zoe" n:"2.0"}]
      FT.SEARCH i zoe SORTBY n WITHPAYLOADS → [1 "a" "one" {n:"2.0" t:"red,boats" s:"Zoe"}]
      FT.SEARCH i * INKEYS 2 d z WITHPAYLOADS → [1 "d" nil {xÿ:"þ"}]`,
    );
  });

  it('returns each chosen property once', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i zoe RETURN 7 n s AS who n pay absent → [1 "a" {n:"2" who:"Zoe"}]
      FT.SEARCH i adam RETURN 3 p place __key → [1 "b" {p:"1,1" place:"1,1" __key:"b"}]
      FT.SEARCH i adam RETURN 0 → [1 "b"]`,
    );
  });

  it('orders by score, and ties by their last writes', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i @t:boat NOCONTENT VERBATIM WITHSCORES SCORER DISMAX → [1 "b" 2]
      FT.SEARCH i zoe|boat NOCONTENT VERBATIM SCORER DISMAX → [3 "b" "a" "c"]
      HSET a n 3 → 0
      FT.SEARCH i zoe|boat NOCONTENT VERBATIM SCORER DISMAX → [3 "b" "c" "a"]`,
    );
  });

  it('reverses ties with DESC, and puts documents without the sort key last', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i * NOCONTENT SORTBY n → [4 "a" "c" "b" "d"]
      FT.SEARCH i * SORTBY n WITHSORTKEYS LIMIT 0 1 → [4 "a" "$2.0" {n:"2.0" t:"red,boats" s:"Zoe"}]
      FT.SEARCH i * NOCONTENT SORTBY n DESC WITHSORTKEYS → [4 "b" "#10" "c" "#2" "a" "#2" "d" nil]`,
    );
  });

  it('ignores case only in SORTABLE fields', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i * NOCONTENT SORTBY s WITHSORTKEYS → [4 "b" "$adam" "c" "$boat" "a" "$zoe" "d" nil]
      FT.SEARCH i * NOCONTENT SORTBY t ASC → [4 "c" "b" "a" "d"]`,
    );
  });

  it('counts all matches, or only the page with WITHOUTCOUNT', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i * LIMIT 0 0 → [4]
      FT.SEARCH i * LIMIT 9 1 → [4]
      FT.SEARCH i * NOCONTENT SORTBY n LIMIT 1 2 WITHOUTCOUNT → [2 "c" "b"]
      FT.SEARCH i * NOCONTENT LIMIT 1 2 DIALECT 4 → [2 "b" "c"]
      FT.SEARCH i * LIMIT 0 0 DIALECT 4 WITHCOUNT → [4]`,
    );
  });

  it('applies every filter', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i boat NOCONTENT FILTER n (2 +inf → [1 "b"]
      FT.SEARCH i * NOCONTENT GEOFILTER p 1 1.1 20 KM → [1 "b"]
      FT.SEARCH i * NOCONTENT GEOFILTER p 1 1.1 20 km FILTER n -inf (10 → [0]
      FT.SEARCH i * FILTER unknown 0 9 → [0]
      FT.SEARCH i * INKEYS 0 → [0]
      FT.SEARCH i boat NOCONTENT INFIELDS 2 s unknown → [1 "c"]`,
    );
  });

  it('matches words as its options say', () => {
    talk(
      HASHES,
      String.raw`
      FT.SEARCH i boat\x20red NOCONTENT INORDER → [1 "b"]
      FT.SEARCH i red\x20zoe SLOP 0 → [0]
      FT.SEARCH i the\x20zoe NOSTOPWORDS → [0]
      FT.SEARCH i sailing NOCONTENT → [1 "c"]
      FT.SEARCH i sailing LANGUAGE french → [0]`,
    );
  });

  it('gives the first match of a path, and all from dialect 3 on', () => {
    talk(
      DOCUMENTS,
      String.raw`
      FT.SEARCH i @g:{y} RETURN 6 g $.v $.yes $.no $.absent $[ → [1 "a" {g:"x" $.v:"[3]" $.yes:"1" $.no:nil}]
      FT.SEARCH i @g:{y} RETURN 2 g n DIALECT 3 → [1 "a" {g:"[\"x\",\"y\"]" n:"[1]"}]
      FT.SEARCH i * INKEYS 1 b SORTBY n → [1 "b" {n:"2" $:"{\"n\":2,\"v\":[2]}"}]
      FT.SEARCH i * INKEYS 1 b DIALECT 3 → [1 "b" {$:"[{\"n\":2,\"v\":[2]}]"}]`,
    );
  });

  it('shows distances, and filters before it chooses the nearest', () => {
    talk(
      DOCUMENTS,
      `
      FT.SEARCH i ${nearest('d')} RETURN 2 n d SORTBY d → [2 "b" {d:"4" n:"2"} "a" {d:"9" n:"1"}]
      FT.SEARCH i ${nearest('d')} RETURN 1 d FILTER n 3 3 → [1 "c" {d:"25"}]
      FT.SEARCH i ${nearest('n')} → Property \`n\` already exists in schema`,
    );
  });

  it('shows the cosine distance of a zero vector as nan, and sorts it last', () => {
    const query = String.raw`*=>[KNN\x203\x20@v\x20$q\x20AS\x20d] PARAMS 2 q \x00\x00\x80\x3f DIALECT 2`;
    talk(
      `
      FT.CREATE i ON JSON SCHEMA $.v AS v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC COSINE → OK
      JSON.MSET a $ {"v":[-1]} b $ {"v":[0]} c $ {"v":[1]} → OK`,
      `
      FT.SEARCH i ${query} RETURN 1 d SORTBY d → [3 "c" {d:"0"} "a" {d:"2"} "b" {d:"nan"}]
      FT.AGGREGATE i ${query} → [1 {d:"0"} {d:"2"} {d:"nan"}]
      FT.AGGREGATE i ${query} APPLY 1-@d AS d SORTBY 2 @d DESC → [3 {d:"1"} {d:"-1"} {d:"nan"}]`,
    );
  });

  it('refuses wrong options', () => {
    talk(
      HASHES,
      `
      FT.SEARCH i * NOCONTENT what → Unknown argument \`what\` at position 2 for <main>
      FT.SEARCH i * LIMIT -1 1 → LIMIT needs two numeric arguments
      FT.SEARCH i * LIMIT 0 1000001 → LIMIT exceeds maximum of 1000000
      FT.SEARCH i * SORTBY x → Property \`x\` not loaded nor in schema
      FT.SEARCH i * RETURN 2 n → Bad arguments for RETURN: Expected an argument, but none provided
      FT.SEARCH i * RETURN 2 n AS → RETURN path AS name - must be accompanied with NAME
      FT.SEARCH i * FILTER n 1 x → Bad upper range: x
      FT.SEARCH i * GEOFILTER p 1 1 1 yd → Unknown distance unit yd
      FT.SEARCH i * PARAMS 4 a 1 a 2 → Duplicate parameter \`a\`
      FT.SEARCH i * DIALECT 5 → DIALECT requires a non negative integer >=1 and <= 4
      FT.SEARCH i * TIMEOUT x → TIMEOUT requires a non negative integer
      FT.SEARCH i * SCORER x → No such scorer x
      FT.SEARCH i * LANGUAGE greek → ERR LANGUAGE greek is not supported
      FT.SEARCH i * WITHSCORES EXPLAINSCORE → ERR EXPLAINSCORE is not supported`,
    );
  });
});
