# What the stages of .ci/run can ask for: `need NAME` calls prepare_NAME.

ACTIONLINT=1.7.12
NEWEST_NODE=26
MONGODB=8.0.23
GO=1.26.3
COMPOSE=5.5.1
JEST=30
BUN=1.3.11
DENO=2.8.0
# Packages that the tests install have no lock file. This date fixes their dependencies.
PACKAGES_OF=2026-12-26

# The type checker and the linter are written in Go. With more memory they collect garbage less often.
export GOGC=400
# A larger young generation has the same effect on the tools that Node runs.
LARGE_HEAP=--max-semi-space-size=64
export PATH="$PATH:$work/prometheus/usr/bin:$work/mongodb/bin:$work/go/bin:$work/compose/bin:$work/runtimes/bin:$work/jest/node_modules/.bin"
export SEEDBED_NEWEST_NODE="$work/node/bin/node"

prepare_packages() {
  npm ci --no-audit --no-fund
}

version_of() { node --print "require('$1/package.json').version"; }

prepare_tools() {
  need packages
  node scripts/install-tools.mjs
  # These are no dependencies. The installation of better-sqlite3 would run a compiler, and simulations need only its JavaScript.
  # The browser mode is a peer of vitest, so every `npm ci` would install it. fast-check 5 would cause an engine warning there.
  npm install --no-audit --no-fund --no-save --ignore-scripts better-sqlite3@13.2.0 fast-check-5@npm:fast-check@5.0.1 \
    "@vitest/browser-playwright@$(version_of vitest)" "playwright@$(version_of playwright-core)"
}

prepare_build() {
  need packages
  node scripts/build-if-stale.mjs
}

prepare_site() {
  # The stage `static` installs the tools meanwhile.
  need build tools
  NODE_OPTIONS=$LARGE_HEAP step npm run site
}

# from_conda FOLDER PACKAGE... The calls share a cache, so they run in turn.
from_conda() {
  [ ! -e "$work/ended" ]
  flock --close "$work/conda.lock" micromamba create --quiet --yes --prefix "$work/$1" --channel conda-forge "${@:2}"
}

prepare_actionlint() {
  from_conda actionlint "actionlint=$ACTIONLINT"
}

prepare_newest_node() {
  from_conda node "nodejs=$NEWEST_NODE"
}

# from_debian PACKAGE... The calls share a lock of apt, so they run in turn.
from_debian() {
  [ $# -eq 0 ] || flock --close "$work/apt.lock" apt-get install -y --no-install-recommends "$@"
}

prepare_debian() {
  local missing=()
  [ -n "$(command -v postgres || ls /usr/lib/postgresql)" ] || missing+=(postgresql)
  command -v redis-server || missing+=(redis-server)
  command -v mariadbd || missing+=(mariadb-server-core mariadb-client-core)
  command -v ps || missing+=(procps)
  command -v git || missing+=(git)
  apt-get update
  from_debian "${missing[@]}"
  # Prometheus is only unpacked: its installation would start a service on all interfaces.
  (cd "$work" && apt-get download prometheus && dpkg --extract prometheus_*.deb prometheus)
}

prepare_chromium() {
  need debian
  command -v chromium || from_debian chromium
  command -v chromium-headless-shell || from_debian chromium-headless-shell
}

prepare_firefox() {
  need debian
  command -v firefox-esr || from_debian firefox-esr
}

prepare_wine() {
  need debian
  from_debian wine wine64 binutils
  flock --close "$work/conda.lock" timeout 600 .ci/wine "$work/wine" --install
}

prepare_servers() {
  need debian
  from_conda mongodb "mongodb=$MONGODB"
}

prepare_jest() {
  npm install --no-audit --no-fund --ignore-scripts --before "$PACKAGES_OF" --prefix "$work/jest" "jest@$JEST"
}

prepare_go() {
  need debian
  from_debian golang-github-hashicorp-raft-boltdb-dev golang-github-coreos-bbolt-dev
  from_conda go "go-nocgo=$GO"
}

prepare_compose() {
  from_conda compose "docker-compose=$COMPOSE"
}

prepare_runtimes() {
  from_conda runtimes "bun=$BUN" "deno=$DENO"
}

# These packages have known bugs, so they are no dependencies. They are installed in a copy of their folder, where no other test can load them.
prepare_published_bugs() {
  local install=(npm install --no-audit --no-fund --no-save --no-package-lock --ignore-scripts --before "$PACKAGES_OF")
  cp -r examples/published-bugs "$work"
  "${install[@]}" --prefix "$work/published-bugs/current"
  "${install[@]}" --prefix "$work/published-bugs" opossum@4.2.0 ioredis@5.3.0 axios-cache-interceptor@1.3.0 axios@1.7.9 tarn@2.0.0 cron@1.0.9
}
