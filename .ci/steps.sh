# Runs the stages, steps and installations of .ci/run.
# Never call `need` or a stage before `||` or in a condition: bash would ignore all errors within it.

work=$(mktemp -d)
mkdir "$work"/{needs,running,failed}
trap 'rm -rf "$work"' EXIT
# `timeout` gives each step a process group that Ctrl-C does not reach.
trap 'touch "$work/ended"; kill $(ls "$work/running") 2>/dev/null || true; wait; exit 130' INT TERM

select_stages() {
  local name all
  lane=core
  if [[ -n ${1:-} && -v PLANS[$1] ]]; then lane=$1 && shift; fi
  all=$(xargs <<<"${PLANS[$lane]//[,|]/ }")
  for name in "$@"; do
    [[ " $all " != *" $name "* ]] || continue
    echo ".ci/run: found $name; expected an optional lane (${!PLANS[*]}), then stages of that lane. Those of $lane are: $all" >&2
    exit 2
  done
  echo "== the lane $lane"
  selected=${*:-$all}
  is_whole_lane=false
  [ $# -gt 0 ] || is_whole_lane=true
}

is_selected() { [[ " $selected " == *" $1 "* ]]; }

fail() { echo "== failed in $stage: $*" | tee --append "$work/failed/$stage"; }
has_failed() { [ -e "$work/failed/$1" ]; }

# Runs a command, and goes on if it fails or blocks. Tests need no certificates, and each start of Node would read them.
step() {
  local begun=$SECONDS
  [ ! -e "$work/ended" ]
  env -u NODE_EXTRA_CA_CERTS timeout --kill-after=10 3600 "$@" </dev/null &
  touch "$work/running/$!"
  wait $! || fail "$*"
  rm "$work/running/$!"
  echo "== $*: $((SECONDS - begun)) s"
}

# Calls prepare_NAME once in a run, or waits for the stage that has called it. If it fails, each stage that needs it ends.
need() {
  local name
  for name in "$@"; do
    (
      flock 9
      [ ! -e "$work/ended" ]
      status=$work/needs/$name
      if [ ! -e "$status" ]; then
        # A daemon, such as that of Wine, must not inherit the lock.
        "prepare_$name" 9>&- </dev/null &
        code=0
        wait $! || code=$?
        echo "$code" >"$status"
      fi
      [ "$(<"$status")" != 0 ] || exit 0
      [ -e "$work/ended" ] || echo "== could not prepare $name" >&2
      exit 1
    ) 9>"$work/needs/$name.lock"
  done
}

run_in_turn() {
  local stage begun
  for stage in ${1//,/ }; do
    is_selected "$stage" || continue
    begun=$SECONDS
    "stage_$stage" &
    wait $! || fail 'the stage ended early'
    echo "== stage $stage: $((SECONDS - begun)) s"
  done
}

run_row() {
  local stages job jobs=()
  for stages in $1; do
    run_in_turn "$stages" &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job"; done
}

# An installation that has begun may finish, because an interrupted apt-get leaves the system broken.
finish() {
  touch "$work/ended"
  wait
  echo "== the lane $lane: $SECONDS s"
  [ -n "$(ls "$work/failed")" ] || exit 0
  cat "$work"/failed/*
  exit 1
}
