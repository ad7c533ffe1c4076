# shellcheck shell=bash
# Functions shared by the CI and soak scripts, which source this file from the repository root.

# shellcheck source=.ci/gnu.sh
source "$(dirname "${BASH_SOURCE[0]}")/gnu.sh"

fail() {
    echo "$*" >&2
    exit 1
}

# run_steps "ALL STEPS" [STEP...]: calls step_STEP for the given steps, or for all, and stops at the first failure.
run_steps() {
    local all step started
    read -ra all <<<"$1"
    shift
    (($# > 0)) || set -- "${all[@]}"
    for step in "$@"; do
        if ! declare -F -- "step_$step" >/dev/null; then
            echo "Usage: $0 [STEP...], where STEP is one of: $(compgen -A function step_ | sed 's/^step_//' | xargs)" >&2
            exit 2
        fi
    done
    for step in "$@"; do
        echo "== $step"
        started=$SECONDS
        "step_$step"
        echo "== $step passed in $((SECONDS - started)) s"
    done
}

# require COMMAND PACKAGE...: installs the Debian packages if the command is missing.
require() {
    local program=$1
    shift
    if command -v "$program" >/dev/null; then
        return
    fi
    if ((EUID != 0)) || ! command -v apt-get >/dev/null; then
        fail "$program is not on the PATH. Install it (Debian packages: $*)."
    fi
    apt-get update -q
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "$@"
}

# require_prometheus PROGRAM: puts prometheus or promtool on the PATH. Debian's package is only unpacked, because installing it
# starts a Prometheus server.
require_prometheus() {
    local directory=$PWD/target/$1 package=$1
    PATH=$PATH:$directory/usr/bin
    if command -v "$1" >/dev/null; then
        return
    fi
    command -v apt-get >/dev/null || fail "$1 is not on the PATH. It comes with Prometheus."
    ((EUID != 0)) || apt-get update -q
    apt-cache show "$package" 2>/dev/null | grep '^Version:' >/dev/null || package=prometheus # Debian 12 has one package for both
    rm -rf "$directory"
    mkdir -p "$directory"
    (cd "$directory" && apt-get download -q "$package" && dpkg-deb --extract ./*.deb .)
}

require_browser() {
    require chromium chromium
    require chromedriver chromium-driver
}

# modules TREE: prints the directory of each Maven module.
modules() {
    sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$1/pom.xml"
}

# libraries TREE: prints the directory of each module that the BOM lists.
libraries() {
    local module
    for module in $(modules "$1"); do
        if [[ "$module" != */raft-bom ]] && grep -qF "<artifactId>${module##*/}<" "$1/integrations/raft-bom/pom.xml"; then
            echo "$module"
        fi
    done
}

# Prints where ".ci/compatibility baseline" builds the latest release.
baseline_tree() {
    echo "$PWD/target/baselines/$(<.ci/baseline)"
}

# copy_sources DIRECTORY [PATH...]: copies the files that git does not ignore.
copy_sources() {
    rm -rf "$1"
    mkdir -p "$1"
    git ls-files -z --cached --others --exclude-standard -- "${@:2}" | tar -c --null --ignore-failed-read -T - | tar -x -C "$1"
}

# Puts java and jar of Maven's JDK first.
PATH=${JAVA_HOME:+$JAVA_HOME/bin:}$PATH

# Huge pages save CPU time on a virtual machine. Where the kernel lacks them, the JVM would print a warning.
huge_pages=
if grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
    huge_pages=-XX:+UseTransparentHugePages
fi

# Concurrent builds share the local repository. Without resuming, each download has a temporary file of its own.
export MAVEN_OPTS="-Daether.connector.resumeDownloads=false $huge_pages ${MAVEN_OPTS:-}"

# G1's write barriers and threads cost more than short pauses are worth to a build. The JVM refuses a second choice of collector.
[[ "$MAVEN_OPTS ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" =~ \+Use[A-Za-z0-9]+GC ]] || MAVEN_OPTS+=" -XX:+UseSerialGC -Xmn256m"

maven() {
    mvn -B -ntp -Drevision.name="$(git rev-parse --short HEAD)" -Dtest.machine.flags="$huge_pages" "$@"
}

# dependency_goal GOAL: prints the full name of a goal of Maven's dependency plugin.
dependency_goal() {
    echo "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:$1"
}

# build_jars [MAVEN_ARGUMENT...]
build_jars() {
    maven -q package -Dmaven.test.skip "$@"
}

write_class_paths=("$(dependency_goal build-classpath)" -DincludeScope=compile -Dmdep.outputFile=target/classpath)

# Builds the jar and the file target/classpath of each library. .ci/run sets LIBRARIES_BUILT once its lint step has built them.
build_libraries() {
    [[ -n "${LIBRARIES_BUILT:-}" ]] || build_jars "${write_class_paths[@]}" -pl "$(libraries . | paste -sd ,)" -am
}

# maven_verify [MAVEN_ARGUMENT...]: CI keeps only the console, so a failure also prints the log of each class that Maven's errors name.
maven_verify() {
    local class log
    mkdir -p target
    rm -f {*,*/*}/target/*-reports/*-output.txt
    maven verify "$@" | tee target/tests.log && return
    while read -r class; do
        for log in {*,*/*}/target/*-reports/*."$class"-output.txt; do
            [[ ! -e "$log" ]] || tail --verbose --lines 300 "$log"
        done
    done < <(grep -aF '[ERROR]' target/tests.log | grep -aoE '\b[A-Z]\w*(Test|IT)\b' | sort -u)
    grep -aF '[ERROR]' target/tests.log | tail --lines 40
    return 1
}

# run_tests TAGS [MAVEN_ARGUMENT...]: fails if no test ran, so that renaming a class cannot empty a step.
# It takes one module at a time, because the tests tagged "alone" must not share the CPUs.
run_tests() {
    rm -f {.,*,*/*}/target/failsafe-reports/failsafe-summary.xml # Failsafe would add an earlier run's failures to this one's
    maven_verify -T 1 -Dtest.jvms=1C -Dtest.tags="$1" -Dtest.jit=4 -D{surefire,failsafe}.failIfNoSpecifiedTests=false "${@:2}"
    grep -qE 'Tests run: [1-9]' target/tests.log || fail "No test matches: $*"
}

# run_unit_tests TAGS CLASSES [MAVEN_ARGUMENT...]
run_unit_tests() {
    run_tests "$1" -Dtest="$2" -DskipITs "${@:3}"
}

# run_process_tests TAGS CLASSES [MAVEN_ARGUMENT...]
run_process_tests() {
    run_tests "$1" -Dtest=None -Dit.test="$2" -pl verification/drills -am "${@:3}"
}

# Like run_tests, with Chromium and promtool. Naming the driver makes the browser tests mandatory.
run_tests_with_tools() {
    require_browser
    require_prometheus promtool
    run_tests "$@" -Dchromium="$(command -v chromium)" -Dchromedriver="$(command -v chromedriver)"
}
