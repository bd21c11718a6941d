/** What the JSON commands answer. `document.test.ts` compares their changes with a tree. */
import { expect } from 'chai';

import { limitMemoryTo } from '../../../../src/common/memory/limits.ts';
import { Failure, type Reply } from '../../../../src/common/reply.ts';
import { stamp } from '../../../../src/common/time.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { argsOf, Model, textOf } from '../model.ts';

/** As `expectTalk`, but JSON text stands there without further quotes. */
function expectJsonTalk(lines: string, model = new Model()): void {
  const told = lines
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  const heard = told.map((line) => {
    const [command = ''] = line.split('→');
    const text = textOf(model.answer(argsOf(command)));
    return `${command}→ ${text.startsWith('"') ? (JSON.parse(text) as string) : text}`;
  });
  expect(heard).to.deep.equal(told);
}

const ask = (model: Model, ...args: readonly string[]): Reply =>
  model.answer(args.map((arg) => Buffer.from(arg)));

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);

describe('JSON commands', () => {
  it('refuse an index that is no integer, and a malformed path among several', () => {
    const model = new Model();
    model.answer(argsOf('JSON.SET k $ [1,2]'));
    for (const line of ['JSON.ARRPOP k $ first', 'JSON.ARRPOP k . 0.5', 'JSON.GET k $[0] $['])
      expect(model.answer(argsOf(line)), line).to.be.instanceOf(Failure);
  });

  it('set and get with both kinds of paths', () => {
    expectJsonTalk(`
      JSON.SET k $.a 1 → ERR new objects must be created at the root
      JSON.SET k $ 1 XX → nil
      JSON.SET k . {"z":1.0,"a":{"z":9007199254740993},"l":[1]} NX → OK
      JSON.SET k . 1 NX → nil
      JSON.SET k $ 1 NX XX → ERR syntax error
      TYPE k → ReJSON-RL
      JSON.GET k → {"z":1.0,"a":{"z":9007199254740993},"l":[1]}
      JSON.GET k $..z → [1.0,9007199254740993]
      JSON.GET k ..z → 1.0
      JSON.GET k a.z .l → {"a.z":9007199254740993,".l":[1]}
      JSON.GET k $.none .l → {"$.none":[],".l":[[1]]}
      JSON.GET k none → ERR Path does not exist
      JSON.GET k INDENT _ NEWLINE | SPACE ~ a → {|_"z":~9007199254740993|}
      JSON.GET none $ → nil
      JSON.SET k $.b.c 1 → nil
      JSON.SET k $.b 1 XX → nil
      JSON.SET k $.z 1 NX → nil
      JSON.SET k $.l[1] 1 → ERR array index out of range
      JSON.SET k $..b 1 → Err wrong static path
      JSON.SET k $.b { → EOF while parsing an object at line 1 column 1
      JSON.SET k $[ 1 → Error occurred at position 2, expected one of the following: an index, a slice, a quoted name, '*' or a filter
      JSON.DEL k $..z → 2
      JSON.GET k → {"a":{},"l":[1]}
      JSON.DEL k → 1
      EXISTS k → 0`);
  });

  it('keep apart from other types', () => {
    expectJsonTalk(`
      SET s 1 → OK
      JSON.SET s $ 1 → Existing key has wrong Redis type
      JSON.SET k $ [1] → OK
      LLEN k → WRONGTYPE Operation against a key holding the wrong kind of value
      JSON.MGET k s none $[0] → ["[1]" nil nil]`);
  });

  it('keep the time to live', () => {
    const model = Object.assign(new Model(), { recordBytes: 8, now: stamp(1_000) });
    expectJsonTalk(
      `JSON.SET k $ 1 → OK
      EXPIRE k 100 → 1
      JSON.SET k $ {"list":[]} → OK
      JSON.ARRAPPEND k list "${'x'.repeat(99)}" → 1
      JSON.ARRAPPEND k list 1 → 2
      TTL k → 100`,
      model,
    );
  });

  it('filter by comparisons and patterns', () => {
    expectJsonTalk(`
      JSON.SET k $ {"min":2,"l":[{"n":1,"s":"Ab"},{"n":2.0,"s":"b"},{"n":3,"o":{"a":1,"b":2}},{"o":{"b":2,"a":1.0}}]} → OK
      JSON.GET k $.l[?(@.n>=$.min)].n → [2.0,3]
      JSON.GET k $.l[?@.n==2].s → ["b"]
      JSON.GET k $.l[?(@.n!=1)].o.a → [1,1.0]
      JSON.GET k $.l[?(@.n==1||@.n>1&&@.s=='b')].n → [1,2.0]
      JSON.GET k $.l[?((@.n==1||@.n>1)&&@.s>"B")].n → [2.0]
      JSON.GET k $.l[?(@.s=~"(?i)^a")].n → [1]
      JSON.GET k $.l[?(@.s=~"(")].n → []
      JSON.GET k $.l[?(@.o==$.l[2].o)].o.a → [1,1.0]
      JSON.ARRINDEX k $.l[*].n 1 → [nil nil nil]
      JSON.ARRINDEX k l {"s":"b","n":2} → -1
      JSON.ARRINDEX k l {"s":"b","n":2.0} → 1`);
  });

  it('change no number if one of them overflows', () => {
    expectJsonTalk(`
      JSON.SET k $ [1,9223372036854775807,1e308,"x"] → OK
      JSON.NUMINCRBY k $[0,1] 1 → ERR numeric overflow
      JSON.NUMMULTBY k $[0,2] 10 → result is not a number
      JSON.NUMPOWBY k $[1] 9223372036854775807 → ERR numeric overflow
      JSON.NUMINCRBY k $[0] "1" → bad input number
      JSON.NUMINCRBY k .[3] 1 → ERR Path does not exist or does not contains a number
      JSON.GET k → [1,9223372036854775807,1e308,"x"]
      JSON.NUMINCRBY k $[0,1,3] -1 → [0,9223372036854775806,null]
      JSON.NUMINCRBY k .[0] 2.0 → 2.0`);
  });

  it('set all documents of JSON.MSET, or none', () => {
    expectJsonTalk(`
      JSON.MSET a $ {"x":[1]} b $ 2 → OK
      JSON.MSET b $ 3 c $.x 1 → ERR new objects must be created at the root
      JSON.MSET a $.y 1 a $.x[5] 1 → ERR array index out of range
      JSON.MGET a b . → ["{\\"x\\":[1]}" "2"]
      JSON.MSET a $.x {} a $.x[0] 5 a $.y 1 → OK
      JSON.GET a → {"x":{},"y":1}
      JSON.SET a $ [{"s":"new","at":0}] → OK
      JSON.MSET a $[?(@.s=="new")].s "done" a $[?(@.s=="new")].at 5 → OK
      JSON.GET a → [{"s":"done","at":5}]
      JSON.MSET a $[0].at 6 a $[?(@.at==6)] 0 → Err wrong static path
      JSON.MSET a $[0].m {} a $[0].m.n 1 → OK
      JSON.MSET a $[0].at {} a $[0].at.n 1 → OK
      JSON.GET a → [{"s":"done","at":{"n":1},"m":{}}]`);
  });

  it('merge into matches that lie within each other', () => {
    expectJsonTalk(`
      JSON.SET k $ {"a":{"a":{}}} → OK
      JSON.MERGE k $..a {"a":{"x":1},"x":2} → OK
      JSON.GET k → {"a":{"a":{"x":2,"a":{"x":1}},"x":2}}`);
  });

  it('answer in other forms in RESP3', () => {
    const model = new Model();
    const both = (line: string): readonly string[] => {
      const reply = model.answer(argsOf(line));
      return ([2, 3] as const).map((protocol) =>
        encodeReply(reply, protocol).toString().replaceAll('\r\n', ' '),
      );
    };
    ask(model, 'JSON.SET', 'k', '$', '{"a":1,"b":0.5,"c":[true]}');
    expect(both('JSON.NUMINCRBY k $.* 1')).to.deep.equal(['$12 [2,1.5,null] ', '*3 :2 ,1.5 _ ']);
    expect(both('JSON.TYPE k $.c')).to.deep.equal(['*1 $5 array ', '*1 *1 $5 array ']);
    expect(both('JSON.RESP k')[1]).to.equal('*7 +{ $1 a :2 $1 b ,1.5 $1 c *2 +[ +true ');
    expect(both('JSON.GET k FORMAT EXPAND $.c')).to.deep.equal([
      '-ERR FORMAT argument is not supported on RESP2 ',
      '*1 *1 *1 #t ',
    ]);
  });

  it('refuse to make a document too deep or too large', () => {
    expectJsonTalk(`
      JSON.SET k $ {"a":[0]} → OK
      JSON.SET k $.a[0] ${nested(126)} → ERR recursion limit exceeded
      JSON.SET k $.b ${nested(127)} → ERR recursion limit exceeded
      JSON.ARRAPPEND k $.a ${nested(126)} → ERR recursion limit exceeded
      JSON.MERGE k $.a ${nested(127)} → ERR recursion limit exceeded
      JSON.ARRAPPEND k $.a ${nested(125)} → [2]
      JSON.SET k $ [${'0,'.repeat(9_999)}0] → OK
      JSON.SET k $[*] "${'x'.repeat(20_000)}" → LIMIT a JSON document has at most 128 MiB; nothing was done
      JSON.GET k $[0] → [0]`);
  });

  for (const [pattern, matching, other] of [
    [String.raw`^\w+$`, 'größe', 'grö e'],
    [String.raw`(?i)^[\w-.]{2,9}$`, 'Ä-.e\u0301', 'ä€'],
    [String.raw`^\W$`, '€', 'ß'],
    [String.raw`^[\W_]+$`, '€_ 😀', '€ß'],
    [String.raw`^[^\W\d]+$`, 'ßж', 'ß٣'],
    [String.raw`(?i)^[^\W\d]+$`, 'José', 'José 2'],
    [String.raw`^(?:[^\W_]+ ?){1,8}$`, 'José Ñu', 'José_'],
    [String.raw`^\d\D$`, '٣ä', '٣٣'],
    [String.raw`^\s\s\S$`, '\u00a0\vä', '\u00a0 \u2003'],
    [String.raw`^[][:digit:]\w]\\w$`, 'ä\\w', 'ä\\ä'],
    [String.raw`\bcost\b`, '€ cost', '€ costs'],
  ])
    it(`know Unicode in the pattern ${pattern}`, () => {
      const model = new Model();
      const run = (...args: readonly string[]) => ask(model, ...args.map((arg) => Buffer.from(arg)));
      run(
        'JSON.SET',
        'k',
        '$',
        JSON.stringify({ pattern, all: [matching, other].map((s, n) => ({ s, n })) }),
      );
      expect(textOf(run('JSON.GET', 'k', '$.all[?(@.s=~$.pattern)].n'))).to.equal('"[0]"');
    });

  it('refuse to look for word boundaries among letters that are not ASCII', () => {
    const model = new Model();
    ask(model, 'JSON.SET', 'k', '$', String.raw`["gr\u00f6\u00dfe"]`);
    expect(textOf(ask(model, 'JSON.DEL', 'k', String.raw`$[?(@=~"gr\\b")]`))).to.match(
      /^LIMIT the word boundaries/,
    );
  });

  it('refuse a pattern that would take long to compile', () => {
    const model = new Model();
    const filtered = (pattern: string): string =>
      textOf(ask(model, 'JSON.GET', 'k', `$[?(@=~"${pattern}")]`));
    ask(model, 'JSON.SET', 'k', '$', '["ada@example.org"]');
    expect(filtered('(?i)^[a-zà-ÿ]{1,255}@([a-z]{1,63}[.]){1,8}[a-z]{2,63}$')).to.include('ada');
    for (const pattern of [
      `(?i)${'[B-\u{1e942}]'.repeat(500)}`,
      `(${'a'.repeat(999)}){1000}`,
      `(${'a'.repeat(999)})\\\\Q\\\\E{1000}`,
      '.{1000}'.repeat(580),
    ])
      expect(filtered(pattern)).to.match(/^LIMIT the pattern/);
  });

  it('change many matches that lie deep within each other', () => {
    const model = new Model();
    ask(model, 'JSON.SET', 'k', '$', `${'['.repeat(120)}${'[],'.repeat(999)}[]${']'.repeat(120)}`);
    expect(ask(model, 'JSON.ARRAPPEND', 'k', '$..*', '0')).to.have.length(1_119);
    expect(textOf(ask(model, 'JSON.GET', 'k'))).to.equal(
      `"${'['.repeat(120)}${'[0],'.repeat(1_000)}0]${',0]'.repeat(118)}]"`,
    );
  });

  it('end a path that multiplies its matches when the time is over, and match any pattern in linear time', () => {
    let looks = 0;
    const model = Object.assign(new Model(), { timer: () => () => (looks += 1) > 50 });
    ask(model, 'JSON.SET', 'k', '$', `["${'a'.repeat(5_000)}!",${nested(100)}]`);
    expect(textOf(ask(model, 'JSON.GET', 'k', '$[?(@=~"(a+)+$")]'))).to.equal('"[]"');
    const reply = ask(model, 'JSON.DEL', 'k', `$${'..*'.repeat(8)}`);
    expect(reply instanceof Failure && reply.text).to.match(/^LIMIT .* --script-time-limit/);
  });
});

describe('a JSON command on a server with 256 MiB', () => {
  beforeEach(() => limitMemoryTo(256 << 20));
  afterEach(() => limitMemoryTo(Infinity));

  const times = (count: number, text: string): string => Array<string>(count).fill(text).join();

  function replyAt(document: string, ...args: readonly string[]): string {
    const model = new Model();
    ask(model, 'JSON.SET', 'k', '$', document);
    return textOf(ask(model, ...args)).slice(0, 50);
  }

  const TOO_MUCH = /^LIMIT a JSON command takes at most/;

  it('is refused if its locations would fill the memory', () => {
    const triples = Array.from({ length: 3_000 }, () => ['k', '$.*', '2']);
    expect(replyAt(`{"${'n'.repeat(200_000)}":1}`, 'JSON.MSET', ...triples.flat())).to.match(TOO_MUCH);
  });

  it('is refused if the text around its matches would', () => {
    const document = `{"a":1,"${'n'.repeat(1 << 20)}":1,"z":"${'z'.repeat(5_000)}","y":1}`;
    expect(replyAt(document, 'JSON.GET', 'k', `$[${times(200, '"a","y"')}]`)).to.match(TOO_MUCH);
  });

  it('is refused if the matches of nested filters together would', () => {
    const filter = `${'@[?('.repeat(20)}@${')]==@..*'.repeat(20)}`;
    const document = `${'['.repeat(30)}${times(100_000, '0')}${']'.repeat(30)}`;
    expect(replyAt(document, 'JSON.GET', 'k', `$[?(${filter})]`)).to.match(TOO_MUCH);
  });

  it('is refused if the changes of all its matches together would', () => {
    const object = (value: number): string =>
      `{${[...'abcdefghij'].map((name) => `"${name}":${value}`).join()}}`;
    expect(replyAt(`[${times(90_000, object(0))}]`, 'JSON.MERGE', 'k', '$[*]', object(1))).to.match(TOO_MUCH);
  });

  it('is refused if what it adds would', () => {
    expect(replyAt(`[${times(1_000, '0')}]`, 'JSON.SET', 'k', '$[*]', `"${'x'.repeat(100_000)}"`)).to.match(
      TOO_MUCH,
    );
  });

  it('is refused if the documents that it writes again would', () => {
    const model = new Model();
    const names = Array.from({ length: 150 }, (_, at) => `k${at}`);
    ask(model, 'JSON.SET', 'k', '$', `{"n":1,"s":"${'s'.repeat(250_000)}"}`);
    for (const name of names) ask(model, 'COPY', 'k', name);
    expect(textOf(ask(model, 'JSON.MSET', ...names.flatMap((name) => [name, '$.n', '2'])))).to.match(
      TOO_MUCH,
    );
  });

  it('counts the text around a match once, however many steps and paths lead there', () => {
    const document = `[${times(2_000, `{"a":{"b":1},"t":"${'t'.repeat(2_000)}"}`)}]`;
    expect(replyAt(document, 'JSON.GET', 'k', `$[*]${'[?(@)]'.repeat(2)}`)).to.match(/^"\[1,1,/);
    const triples = Array.from({ length: 12 }, () => ['k', '$[*].a.b', '2']);
    expect(replyAt(document, 'JSON.MSET', ...triples.flat())).to.equal('OK');
  });

  it('answers with no slice that would keep a whole document in memory', () => {
    const model = new Model();
    ask(model, 'JSON.SET', 'k', '$', `{"id":"a","l":["b"],"s":"${'s'.repeat(250_000)}"}`);
    const lines = ['JSON.MGET k .id', 'JSON.OBJKEYS k .', 'JSON.RESP k .id', 'JSON.ARRPOP k .l'];
    for (const text of lines.flatMap((line) => model.answer(argsOf(line))))
      expect(text.buffer.byteLength).to.be.at.most(Buffer.poolSize);
  });

  it('does not count what a filter has let go of', () => {
    const document = `[${times(3_000, `[${times(500, '0')}]`)},[1]]`;
    expect(replyAt(document, 'JSON.GET', 'k', '$[?(@.*==1)]')).to.equal('"[[1]]"');
  });
});
