/** Scripts that go as deep as they can, each in another way: the stack of the process must be enough for all. */
const nested = (open: string, close: string, count: number, middle = '1'): string =>
  `${open.repeat(count)}${middle}${close.repeat(count)}`;

const DEEP = 190;

export const deep: readonly string[] = [
  'local function f() redis.call("get", "k") coroutine.wrap(f)() end f()',
  'local function f() local c = coroutine.wrap(function() coroutine.yield() f() end) c() c() end f()',
  'local function f() return 1 + f() end f()',
  'local function f(n) local a = f(n + 1) return a end f(1)',
  'local function f(...) return 1 + f(1, ...) end f()',
  'local t = {} for i = 1, 7000 do t[i] = i end local function f(...) return 1 + f(...) end f(unpack(t))',
  `local function f() return ${nested('(1 + ', ')', DEEP / 2 - 5, 'f()')} end f()`,
  `local function f() return ${nested('{', '}', DEEP - 5, 'f()')} end f()`,
  `local function f() ${nested('if true then ', ' end', DEEP - 5, 'f()')} end f()`,
  `local function f() ${nested('for i = 1, 2 do ', ' end', DEEP - 5, 'f()')} end f()`,
  `local function f() ${nested('while true do ', ' end', DEEP - 5, 'f()')} end f()`,
  `local function f(a) return ${nested('f(', ')', DEEP - 5, 'f()')} end f()`,
  `local function f(a) return f(1, 2, 3, ${'a + '.repeat(500)} f(1)) end f(1)`,
  'local t = {} for i = 1, 7000 do t[i] = i end local function f(...) assert(pcall(f, ...)) end f(unpack(t))',
  `local function f(...) select('#', ...) return f(${'1, '.repeat(2_000)}...) end f()`,
  `local function f(n) if n > 0 then return ${'1, '.repeat(2_000)}f(n - 1) end end select('#', f(100))`,
  `local s = "return ${'1 + '.repeat(900)}1" local function f() loadstring(s) table.foreach({1}, f) end f()`,
  'local function f() pcall(f) return 1 + f() end f()',
  'local function f() return xpcall(f, f) end f() return 1 + f()',
  'local function f() string.gsub("a", "a", f) end f()',
  'local function f() table.sort({2, 1, 3}, f) return true end f()',
  'local function f() table.foreach({1}, f) end f()',
  'local t = setmetatable({}, {__index = function(t, k) return t[k .. 1] end}) return t.a',
  'local m = {} m.__add = function(a, b) return a + b end return setmetatable({}, m) + 1',
  'local m = {} m.__concat = function(a, b) return a .. b end return setmetatable({}, m) .. 1',
  'local m = {} m.__tostring = function(a) return tostring(a) end return tostring(setmetatable({}, m))',
  'local m = {} m.__eq = function(a, b) return a == b end return setmetatable({}, m) == setmetatable({}, m)',
  'local m = {} m.__call = function(a) return a() end return setmetatable({}, m)()',
  'local function f() return load(f) end f()',
  'local t = {} for i = 1, 900 do t = {t} end local function f() cjson.encode(t) return f() end f()',
  'local s = ("["):rep(900) .. ("]"):rep(900) local function f() cjson.decode(s) return f() end f()',
  'local s = ("\\145"):rep(99999) .. "\\1" return cmsgpack.unpack(s)',
  'local p = ("a?"):rep(99999) return string.find(("a"):rep(99999), p)',
  'local p = ("(a"):rep(30) .. ("b*"):rep(150) local function f() string.find("aaa", p) return f() end f()',
  'local t = {} for i = 1, 99999 do t = {t} end return t',
];
