# shellcheck shell=bash
# Runs the soak's parts, each to its end and with a log of its own, and reports on all of them. A part is a function step_NAME.

logs=$PWD/target/soak

# What Maven prints about a failed test. It is told to go on after one, and then exits with 0.
failed_tests='\[ERROR\] (Tests run:|There (are test failures|was a timeout|was an error))'

# run_part NAME: records the part's outcome and time. Never call it in a condition, where "set -e" would be off within the part.
run_part() {
    local log=$logs/$1.log started=$SECONDS status outcome=passed
    echo "== $1"
    set +e
    (
        set -e
        "step_$1"
    ) </dev/null >"$log" 2>&1
    status=$?
    set -e
    if ((status != 0)) || grep -qaE "$failed_tests" "$log"; then
        outcome=FAILED
    fi
    echo "$outcome $((SECONDS - started))" >"$logs/$1.result"
    echo "== $1 $outcome in $((SECONDS - started)) s"
}

# run_parts PART...
run_parts() {
    local part
    for part in "$@"; do
        run_part "$part"
    done
}

# start_idle_parts PART...: runs parts in the background, only while a CPU is idle. A copy of the sources keeps two Maven runs out of
# one directory. The caller must wait for them.
start_idle_parts() {
    require chrt util-linux
    copy_sources "$logs/idle"
    set -m # gives them a process group, so that an interrupted run can end them
    (
        chrt --idle --pid 0 "$BASHPID"
        cd "$logs/idle" || exit
        run_parts "$@"
    ) </dev/null &
    set +m
    idle_group=$!
    trap 'kill -- "-$idle_group" 2>/dev/null || true' EXIT
}

# report PART...: prints a line for each part, then the end of each failed part's log. Fails unless every part passed.
report() {
    local part outcome seconds failed=()
    printf '\n%-14s %-8s %7s  %s\n' part outcome seconds log
    for part in "$@"; do
        outcome=UNKNOWN seconds=-
        [[ ! -e "$logs/$part.result" ]] || read -r outcome seconds <"$logs/$part.result"
        printf '%-14s %-8s %7s  %s\n' "$part" "$outcome" "$seconds" "${logs#"$PWD"/}/$part.log"
        [[ "$outcome" == passed ]] || failed+=("$part")
    done
    for part in "${failed[@]}"; do
        echo $'\n'"== $part"
        [[ -e "$logs/$part.log" ]] || continue
        grep -aE '<<< (FAILURE|ERROR)!' "$logs/$part.log" || tail -n 20 "$logs/$part.log"
    done
    ((${#failed[@]} == 0)) || fail $'\n'"${#failed[@]} of $# parts failed, in $((SECONDS / 60)) minutes: ${failed[*]}"
    echo "All $# parts passed, in $((SECONDS / 60)) minutes."
}
