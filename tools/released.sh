#!/usr/bin/env bash
# usage: tools/released.sh COMMIT
# Builds a release from git history with its own POMs, unless it is built already, and prints its directory:
#   program.jar    the library, tables, the test kit and the `quorate` command
#   lib, native    the third-party libraries of the command, in the release's versions
#   optional       the further libraries of tables and of the examples
#   examples.jar   the examples
#   sources.zip    the Java sources of all modules
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
commit=${1:?usage: tools/released.sh COMMIT}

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

. tools/jdk.sh
JAVA_HOME=$(find_jdk)
export JAVA_HOME
# outside the checkout, whose sources some tests read
work=$(mktemp -d)
partial=$release.$$
trap 'rm -rf "$work" "$partial"' EXIT
mkdir -p "$partial"/{lib,optional} "$work/classes"
git archive "$hash" | tar -xf - -C "$work"
git archive --format=zip --output="$partial/sources.zip" "$hash" '*.java'
cd "$work"
# without tests, lints, packages and the class cache
mvn -q -B -Dfast -Dexec.skip -Dmaven.test.skip -Dspotless.check.skip -pl quorate-app,examples -am package >&2 ||
    fail "its Maven build has failed."

# releases up to 0.4.0 have their modules in the root
for classes in $(find . -maxdepth 4 -path '*/quorate-*/target/classes' ! -path './dev/*'); do
    cp -r "$classes/." classes
done
rm -f classes/module-info.class
for library in quorate-app/target/lib/*.jar examples/target/lib/*.jar; do
    case $library in
        */lib/quorate-*) ;;
        quorate-app/*) cp "$library" "$partial/lib" ;;
        *) [ -f "$partial/lib/${library##*/}" ] || cp "$library" "$partial/optional" ;;
    esac
done
cp -r quorate-app/target/native "$partial"
"$JAVA_HOME/bin/jar" --create --no-compress --file "$partial/program.jar" -C classes .
"$JAVA_HOME/bin/jar" --create --no-compress --file "$partial/examples.jar" -C examples/target/classes .
# a rename, so that an interrupted build is never reused
[ -d "$release" ] || mv "$partial" "$release"
echo "$release"
