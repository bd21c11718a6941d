/**
 * The `redis` table that a function library sees during FUNCTION LOAD. Functions are registered in one of two forms:
 *
 *     redis.register_function('name', function(keys, args) … end)
 *     redis.register_function{function_name = 'name', callback = …, flags = {'no-writes'}, description = '…'}
 */
import { textOf } from '../operators.ts';
import { always, refuse } from './redis-library.ts';
import { tableOf } from '../allocation.ts';
import { type LuaFunction, NONE, type Registered, type Run, Table, type Value } from '../values.ts';

/** The flags of functions and scripts, in the order in which Redis lists them. */
export const FLAGS: readonly string[] = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
];

const TAKES = 'given to server.register_function must be a';

/** Reads the value of a named argument. */
type Reading = (run: Run, value: Value) => Partial<Registered>;

const named: ReadonlyMap<string, Reading> = new Map<string, Reading>([
  [
    'function_name',
    (run, value) => ({ name: textOf(value) ?? refuse(run, `function_name argument ${TAKES} string`) }),
  ],
  [
    'description',
    (run, value) => ({ description: textOf(value) ?? refuse(run, `description argument ${TAKES} string`) }),
  ],
  [
    'callback',
    (run, value) => ({
      callback: typeof value === 'function' ? value : refuse(run, `callback argument ${TAKES} function`),
    }),
  ],
  ['flags', (run, value) => ({ flags: flagsIn(run, value) })],
]);

function flagsIn(run: Run, value: Value): readonly string[] {
  if (!(value instanceof Table))
    return refuse(
      run,
      'flags argument to server.register_function must be a table representing function flags',
    );
  const flags = value.items.slice(0, value.length).map((item) => {
    const flag = textOf(item)?.toLowerCase();
    return flag !== undefined && FLAGS.includes(flag) ? flag : refuse(run, 'unknown flag given');
  });
  return FLAGS.filter((flag) => flags.includes(flag));
}

function registeredIn(run: Run, args: readonly Value[]): Registered {
  const [first, callback] = args;
  if (args.length < 1 || args.length > 2)
    return refuse(run, 'wrong number of arguments to server.register_function');
  if (args.length === 1) return withNames(run, first);
  const name = textOf(first) ?? refuse(run, 'first argument to server.register_function must be a string');
  if (typeof callback !== 'function')
    return refuse(run, 'second argument to server.register_function must be a function');
  return { name, description: undefined, flags: [], callback };
}

function withNames(run: Run, given: Value): Registered {
  if (!(given instanceof Table))
    return refuse(
      run,
      'calling server.register_function with a single argument is only applicable to Lua table (representing named arguments).',
    );
  let read: Partial<Registered> = {};
  for (const [key, value] of given.entries(run)) {
    const text =
      textOf(key) ?? refuse(run, 'named argument key given to server.register_function is not a string');
    const reading =
      named.get(text.toLowerCase()) ?? refuse(run, 'unknown argument given to server.register_function');
    read = { ...read, ...reading(run, value) };
  }
  const { name, description, flags = [], callback } = read;
  if (name === undefined) return refuse(run, 'server.register_function must get a function name argument');
  if (callback === undefined) return refuse(run, 'server.register_function must get a callback argument');
  return { name, description, flags, callback };
}

export const badName = (of: 'Library' | 'Function'): string =>
  `${of} names can only contain letters, numbers, or underscores(_) and must be at least one character long`;

/** Whether a text is a valid name for a library or a function. */
export const isName = (text: string): boolean => /^\w+$/.test(text);

const register: LuaFunction = (run, ...args) => {
  const { registered } = run;
  if (registered === undefined)
    return refuse(run, 'server.register_function can only be called on FUNCTION LOAD command');
  const one = registeredIn(run, args);
  if (!isName(one.name)) refuse(run, badName('Function'));
  if (registered.has(one.name)) refuse(run, 'Function already exists in the library');
  registered.set(one.name, one);
  return NONE;
};

export const registrar = tableOf({ ...always, register_function: register });
