#!/usr/bin/env bash
# usage: tools/suite.sh commit | all [--failed] | subject [--failed] [--no-mutants] SUBJECT...
# For ./build and .ci/run: builds once, then runs lints, tests and mutants (dev.quorate.suite.Suite).
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
home=$PWD/target/suite recompiles=true
[ "$1" != commit ] || recompiles=false # .ci/run has just compiled
git rev-parse HEAD >/dev/null || { echo "The full tier needs a Git clone, from which it builds the latest release." >&2; exit 69; }

# The hashes of all files that Git does not ignore, committed or not: with the docs, and without.
mkdir -p "$home"
all=$(export GIT_INDEX_FILE=$home/index && git read-tree HEAD && git add -A && git write-tree)
sources=$(export GIT_INDEX_FILE=$home/index && git rm -q -r -f --cached docs '*.md' && git write-tree)

. .ci/programs.sh
. tools/jdk.sh
JAVA_HOME=$(find_jdk)
export JAVA_HOME LC_ALL=C.UTF-8
echo "programs: $SECONDS s"

# Another build may have replaced the classes since, with those of other sources.
if [ "$(cat "$home/built" 2>/dev/null)" != "$sources" ] ||
    [ -n "$(find ./{,*/}*/target/{classes,test-classes,lib} -newer "$home/built" -print -quit)" ]; then
    began=$SECONDS
    rm -f "$home/built"
    mvn -q -B -Pfull -DskipTests -Dmaven.compiler.useIncrementalCompilation=$recompiles verify \
        dependency:build-classpath -Dmdep.outputFile=target/test.classpath
    mvn -q -B -Pfull help:effective-pom -Doutput="$home/poms.xml"
    tools/mutants.sh --prepare
    echo "$sources" >"$home/built"
    echo "build: $((SECONDS - began)) s"
fi

trap 'echo "programs, build and parts: $SECONDS s"' EXIT
"$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "dev/checks/target/classes:$(cat dev/checks/target/test.classpath)" \
    dev.quorate.suite.Suite "$sources" "$all" "$@"
