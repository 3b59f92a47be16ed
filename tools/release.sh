#!/usr/bin/env bash
# Called by ./build for repository, release, release-check and signed-release: CONTRIBUTING.md, "Release".
# Every build is of the last commit, in a new directory, so nothing else can get into a release.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
root=$PWD release=$PWD/target/release
fail() { echo "./build $command: $1" >&2; exit "${2:-69}"; }
command=$1
shift
commit=$(git rev-parse --short HEAD 2>/dev/null) || fail "this is no Git clone, and a release is built from a commit."
git diff --quiet HEAD || echo "Building $commit, without the changes that are not committed." >&2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# what would otherwise get into archives and Javadoc
umask 022
export TZ=UTC LC_ALL=C.UTF-8
export MAVEN_OPTS="--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}"
sha256=(sha256sum)
command -v sha256sum >/dev/null || sha256=(shasum -a 256)

export_sources() {
    sources=$(mktemp -d "$work/sources.XXXXXX")
    git -C "$root" archive HEAD | tar -xf - -C "$sources"
    cd "$sources"
}

maven() {
    mvn -q -B -Dmaven.test.skip -Dmaven.install.skip \
        -pl "!dev/checks,!dev/cluster-scenarios,!dev/scenarios,!dev/tutorial,!dev/types,!examples,!dev/quorate-bench,!dev/quorate-peers${also_without:-}" "$@"
}

assemble() { # DIRECTORY [MAVEN_ARGUMENT...]: builds the exported sources into it
    local out=$1 staged=$sources/target/release version
    shift
    echo "Building the release of $commit, which takes some minutes ..." >&2
    "$JAVA_HOME/bin/javac" --add-exports jdk.javadoc/jdk.javadoc.internal.tool=ALL-UNNAMED -d target/doclet tools/doclet/ApiDoclet.java
    maven -Prelease deploy -DaltDeploymentRepository="release::file://$staged/maven" "$@"
    # It has the time of the build, and only version ranges need it.
    find "$staged" -name 'maven-metadata.xml*' -delete
    # So have the names of a snapshot's files. Without metadata, Maven and Gradle ask for the plain ones.
    find "$staged" -path '*-SNAPSHOT/*' -type f | sort | while IFS= read -r file; do
        mv "$file" "$(sed -E 's/-[0-9]{8}\.[0-9]{6}-[0-9]+/-SNAPSHOT/' <<<"$file")"
    done
    version=$(basename "$(dirname "$(find "$staged" -name 'quorate-app-*.pom')")")
    cp quorate-app/target/quorate-"$version".{tar.gz,zip} quorate-app/target/quorate_*.deb LICENSE \
        quorate-app/target/documents/THIRD-PARTY-NOTICES.txt "$staged"
    cp quorate-app/target/bom.json "$staged/quorate-$version.cdx.json"
    (cd "$staged" && find . -type f ! -name '*.md5' ! -name '*.sha1' | cut -c3- | sort | xargs "${sha256[@]}") >"$work/SHA256SUMS"
    mv "$work/SHA256SUMS" "$staged"
    rm -rf "$out"
    mkdir -p "$(dirname "$out")"
    mv "$staged" "$out"
}

# A public repository wants to know where a project is, and who maintains it.
name_owner() { # NAMESPACE URL
    local pom owner="<url>$2</url><scm><url>$2</url><connection>scm:git:$2.git</connection></scm>"
    owner+="<developers><developer><name>The maintainers of Quorate</name><url>$2</url></developer></developers>"
    for pom in pom.xml ./*/pom.xml ./*/*/pom.xml; do
        sed -e "s#>dev\.quorate</groupId>#>$1</groupId>#g; s#>dev\.quorate</excludeGroupIds>#>$1</excludeGroupIds>#" \
            -e "s#^  <licenses>#  $owner<licenses>#" "$pom" >"$work/pom.xml"
        mv "$work/pom.xml" "$pom"
    done
}

case $command in
    repository)
        export_sources
        echo "Building the libraries of $commit ..." >&2
        also_without=',!quorate-app' maven deploy -DaltDeploymentRepository="jars::file://$sources/target/maven" "$@"
        rm -rf "$root/target/maven"
        mkdir -p "$root/target"
        mv target/maven "$root/target"
        echo "The repository is $root/target/maven." ;;
    release)
        export_sources
        assemble "$release" "$@"
        echo "The release is in $release." ;;
    release-check)
        command -v gradle >/dev/null || fail "Gradle 9.1 or later must be on the PATH, for the tutorial."
        for out in "$release" "$work/again"; do
            export_sources
            assemble "$out" "$@"
        done
        diff "$release/SHA256SUMS" "$work/again/SHA256SUMS" || fail "two builds differ in these files." 1
        cd "$root"
        mvn -B verify -pl dev/tutorial -am -Dtest=none -Dit.test=TutorialIT -Dtutorial.repository="file://$release/maven" \
            -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false
        echo "Two builds are equal, and the tutorial runs with Maven and Gradle." ;;
    signed-release)
        [[ ${1:-} =~ ^[a-z][a-z0-9_.-]+$ && ${2:-} =~ ^https://[A-Za-z0-9._~/-]+$ ]] ||
            fail "name your namespace and the https address of the Git repository: ./build signed-release NAMESPACE URL" 64
        [ -n "$(gpg --list-secret-keys --with-colons 2>/dev/null)" ] || fail "GnuPG has no secret key to sign with."
        [ -z "$(git status --porcelain)" ] || fail "the checks would not run on the commit that is signed. Commit or remove your changes."
        ! grep -q -- '-SNAPSHOT</version>' pom.xml || fail "this is a snapshot. Set the version of the release first."
        ./build all || fail "a release needs a complete run without a failure." 1
        export_sources
        name_owner "$1" "${2%.git}"
        shift 2
        assemble "$release" "$@"
        cd "$release"
        # shellcheck disable=SC2013 # the names have no spaces, and GnuPG may ask on standard input
        for file in $(grep -o 'maven/.*' SHA256SUMS); do gpg --armor --detach-sign "$file"; done
        gpg --armor --detach-sign SHA256SUMS
        "$JAVA_HOME/bin/jar" --create --no-manifest --file maven-bundle.zip -C maven .
        echo "The signed release is in $release. To publish the Maven artifacts, upload maven-bundle.zip." ;;
esac
