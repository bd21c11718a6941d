#!/bin/sh
# Runs the scripts of package.json whose first argument chooses a task. It builds what the task needs, and then becomes the
# task, so that signals and the exit status are the task's own.
#
#   npm run bench -- failover --kills 5    test/benchmarks/failover.ts; without a name, everyday.ts
#   npm run demo -- queue                  test/demos/queue.ts
#   npm run nemesis -- damages             test/nemesis/trials/damages.ts; without a name, test/nemesis/run.ts
#   npm run build -- sim                   only bundles the simulator, into dist/.simulation
#   npm run format -- --check              changes no file
#
# With npm's --ignore-scripts nothing is built first.
set -eu

BENCHMARKS='applications archive commands copying costs everyday failover holding interfaces json large latency
  master-failover moves scaling search transactions'
DEMOS='damage move-in moving queue sentinel two-phase'
TRIALS='archive archive-bases console damages memory scenarios sick'

# Both versions of TypeScript bring a `tsc`, and npm links only one of them.
TSC=node_modules/typescript/bin/tsc

STAMP=dist/.built

# The pages' laboratory is built from helpers of the tests, and a code cache fits one Node.js.
sum_of_sources() {
  node --version
  find node_modules/ -maxdepth 1 -name .package-lock.json -exec cksum {} +
  sum_of src build package.json package-lock.json tsconfig*.json
  sum_of test -name '*.ts' ! -name '*.test.ts'
}

# sum_of PATHS [CONDITIONS]: changes with the name or the content of any file that `find` finds, unless it is hidden.
sum_of() { find "$@" -type f ! -path '*/.*' -exec cksum {} + | LC_ALL=C sort | cksum; }

# Does nothing if neither the sources nor the built files have changed since the last build.
build_programs() {
  sources=$(sum_of_sources)
  if [ -f $STAMP ] && [ "$(cat $STAMP)" = "$sources $(sum_of dist)" ]; then return; fi
  echo 'Building Piazza, since dist does not match the sources.' >&2
  # Only the declarations are needed here. `npm run check` checks the types.
  node $TSC -p tsconfig.build.json --noCheck
  cp dist/testing/io/start.d.ts dist/testing/io/start.d.cts
  node --import tsx build/bundles.ts
  chmod +x dist/*/main.js
  echo "$sources $(sum_of dist)" >$STAMP
}

# For what is too slow under tsx.
bundle() { esbuild "$@" --bundle --platform=node --format=esm --packages=external --log-level=warning; }

build_simulator() {
  bundle test/simulation/run.ts --sourcemap --outbase=test --outdir=dist/.simulation
}

first() { [ "${npm_config_ignore_scripts:-}" = true ] || "$@"; }

run() { exec node --import tsx "$@"; }

# Runs a tool with the settings of the unit tests (test/support/v8-options.ts), which save processor time.
run_tool() {
  options=--max-semi-space-size=64
  case $(node --version) in v20.*) options="$options --interrupt-budget=1000000" ;; esac
  exec env GLIBC_TUNABLES=glibc.malloc.hugetlb=1 node $options "$@"
}

build_and_run() {
  first build_programs
  run "$@"
}

# refuse NAME NAMES
refuse() {
  echo "${1:+There is no \"$1\". }Type: npm run $task -- NAME, where NAME is one of:" $2 >&2
  exit 2
}

# expect_among NAMES
expect_among() {
  for known in $1; do [ "$known" != "$name" ] || return 0; done
  refuse "$name" "$1"
}

task=$1
shift

# These tasks take a name before their options.
name=
case $task:${1:--} in
  *:-*) ;;
  bench:* | build:* | compare:* | demo:* | facts:* | nemesis:*) name=$1 && shift ;;
esac

case $task in
  build)
    case $name in
      '' | programs) build_programs ;;
      sim) build_simulator ;;
      *) refuse "$name" 'programs sim' ;;
    esac
    ;;
  compare)
    case $name in
      '' | interleaving) build_and_run "test/comparison/$name/run.ts" "$@" ;;
      *) refuse "$name" interleaving ;;
    esac
    ;;
  nemesis)
    [ -n "$name" ] || build_and_run test/nemesis/run.ts "$@"
    expect_among "$TRIALS"
    build_and_run "test/nemesis/trials/$name.ts" "$@"
    ;;
  format)
    [ "${1:-}" = --check ] || set -- --write "$@"
    exec node_modules/.bin/oxfmt "$@" .
    ;;
  check)
    node $TSC -p tsconfig.json
    exec node $TSC -p src/dashboard "$@"
    ;;
  lint) run_tool node_modules/.bin/oxlint --config oxlint.config.js "$@" ;;
  facts)
    case $name in
      '' | commands) run test/tools/redis-metadata.ts "$@" ;;
      answers) run test/tools/script-answers.ts "$@" ;;
      *) refuse "$name" 'commands answers' ;;
    esac
    ;;
  demo)
    expect_among "$DEMOS"
    build_and_run "test/demos/$name.ts" "$@"
    ;;
  bench)
    name=${name:-everyday}
    expect_among "$BENCHMARKS"
    case $name in
      # This one starts no program.
      moves) run test/benchmarks/moves.ts "$@" ;;
      *) build_and_run "test/benchmarks/$name.ts" "$@" ;;
    esac
    ;;
  *) echo "There is no task \"$task\": npm run lists them." >&2 && exit 2 ;;
esac
