#!/usr/bin/env bash
# usage: tools/record.sh COMMIT CLUSTER_VERSION
# Has a release write data, and packs it for ReleasedDataIT: see quorate-app/src/test/resources/released/README.md.
# Needs Linux, xz, and the ports 7711 to 7743 of loopback.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
commit=${1:?usage: tools/record.sh COMMIT CLUSTER_VERSION}
version=${2:?usage: tools/record.sh COMMIT CLUSTER_VERSION}
. tools/jdk.sh
jdk=$(find_jdk)
release=$(tools/released.sh "$commit")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
classpath="$work/classes:$release/program.jar:$release/lib/*:$release/optional/*"
sources=quorate-app/src/test/java/dev/quorate/app/recorded

# each part, with the first cluster version that has it
parts=(store) files=("$sources/ReleaseRecorder.java")
for part in restore:2 Services:2 Tables:4 Entities:5 Outbox:6 Queues:7; do
    [ "${part#*:}" -le "$version" ] || continue
    parts+=("${part%:*}")
    [[ $part != [[:upper:]]* ]] || files+=("$sources/Recorded${part%:*}.java")
done
"$jdk/bin/javac" -proc:none -g -cp "$classpath" -d "$work/classes" "${files[@]}" \
    $sources/{AdminSession,StoreSession,RecordedStore,RecordedProgram}.java

for part in "${parts[@]}"; do
    echo "recording $part"
    status=0
    { "$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx1g --enable-native-access=ALL-UNNAMED \
        -Djava.library.path="$release/native" -Drecording=true -cp "$classpath" \
        dev.quorate.app.recorded.ReleaseRecorder "$work/data" "$version" "$part"; } >"$work/log" 2>&1 || status=$?
    # the recorder ends by signal 9
    [ $status = 137 ] || { tail -n 60 "$work/log" >&2; exit 1; }
done

# journal segments are mostly zeros, which take no space as holes
find "$work/data" -path '*/journal/*' -type f -size +1M -exec fallocate --dig-holes {} \;
XZ_OPT=-9e tar --create --xz --sparse --sort=name --owner=0 --group=0 --exclude='LOG*' --exclude=ca \
    --file "quorate-app/src/test/resources/released/$commit.tar.xz" -C "$work/data" "${parts[@]}"
