#!/usr/bin/env bash
# usage: tools/released.sh COMMIT
# Builds a release from git history, unless it is built already, and prints its directory:
#   program.jar    the library, tables, the test kit and the `quorate` command, without third-party libraries
#   examples.jar   the examples, compiled against program.jar
#   examples.zip   their sources
# Tests call this in `mvn verify`, whose third-party libraries it compiles against.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
commit=${1:?usage: tools/released.sh COMMIT}
libraries=(quorate-app/target/{lib,released-lib,released-optional})

fail() { echo "Release $commit cannot be built: $1" >&2; exit 69; }
resolve() { git rev-parse --quiet --verify "$commit^{commit}" 2>/dev/null; }

if ! resolve >/dev/null && [ "$(git rev-parse --is-shallow-repository 2>/dev/null)" = true ]; then
    echo "Release $commit is not in this shallow clone: running git fetch --unshallow" >&2
    GIT_TERMINAL_PROMPT=0 git fetch --quiet --unshallow >&2 ||
        fail "this clone is shallow, and 'git fetch --unshallow' failed. Fetch the whole history, or clone without --depth."
fi
hash=$(resolve) || fail "git finds no such commit here. Install git, and use a clone with the whole history."
# with the checksum of this script, so that a change of it rebuilds
release=$PWD/target/released/${hash:0:12}-$(cksum <tools/released.sh | cut -d' ' -f1)
[ ! -d "$release" ] || { echo "$release"; exit; }
[ -d "${libraries[2]}" ] || fail "${libraries[2]} is missing. Run 'mvn verify -DskipTests' first."

. tools/jdk.sh
jdk=$(find_jdk)
# outside the checkout, whose sources some tests read
work=$(mktemp -d)
partial=$release.$$
trap 'rm -rf "$work" "$partial"' EXIT
mkdir -p "$partial"
git archive "$hash" | tar -xf - -C "$work"
# without the current build's own jars, which have the same classes
classpath=$(find "${libraries[@]}" -name '*.jar' ! -name 'quorate-*' | LC_ALL=C sort | tr '\n' ':')$work/program.classes

pack() { # NAME MODULE...: compiles those of the modules that the release has into NAME.jar
    local name=$1 classes=$work/$1.classes module main
    shift
    mkdir "$classes"
    for module in "$@"; do
        main=$work/$module/src/main
        [ ! -d "$main/java" ] || find "$main/java" -name '*.java' ! -name module-info.java
        [ ! -d "$main/resources" ] || cp -r "$main/resources/." "$classes"
    done | sed 's/.*/"&"/' >"$work/sources"
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -proc:none -nowarn -g \
        -cp "$classpath" -d "$classes" "@$work/sources" >&2
    "$jdk/bin/jar" --create --no-compress --file "$partial/$name.jar" -C "$classes" .
}
pack program quorate-{messages,client,core,storage,transport,node,listener,rows,lua,kv,entities,admin,s3,sim,kv-sim,query,indexes,app}
pack examples examples
"$jdk/bin/jar" --create --no-manifest --file "$partial/examples.zip" -C "$work/examples/src/main/java" .
# a rename, so that an interrupted build is never reused
[ -d "$release" ] || mv "$partial" "$release"
echo "$release"
