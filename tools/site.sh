#!/usr/bin/env bash
# Called by ./build site: makes target/site from the manual with mdBook, and adds the Javadoc.
# docs/README.md is the table of contents. Files keep their paths, so that all links stay valid.
set -euo pipefail
cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.."
book=$PWD/target/book site=$PWD/target/site

mdbook=$(command -v mdbook || echo "$PWD/target/programs/mdbook/bin/mdbook")
if [ ! -x "$mdbook" ]; then
    command -v micromamba >/dev/null ||
        { echo "./build site needs mdBook 0.5, or micromamba to install it: for example 'cargo install mdbook'." >&2; exit 69; }
    micromamba create -q -y -p "${mdbook%/bin/mdbook}" -c conda-forge 'mdbook>=0.5,<0.6'
fi

rm -rf "$book" "$site"
mkdir -p "$book/src"
tar -cf - ./*.md docs deploy examples/src | tar -xf - -C "$book/src"
printf '# Javadoc\n\nThe [Javadoc](api/index.html) describes the Java API, and has its own search.\n' >"$book/src/javadoc.md"
echo ':root { --content-max-width: 950px; }' >"$book/wide.css"
cat >"$book/book.toml" <<'TOML'
[book]
title = "Quorate"

[build]
create-missing = false
use-default-preprocessors = false

[output.html]
additional-css = ["wide.css"]
no-section-label = true
smart-punctuation = false
fold = { enable = true, level = 0 }
print = { enable = false }

# ranked among the manual's pages, they would hide them
[output.html.search.chapter]
"docs/adr" = { enable = false }
"docs/adr/README.md" = { enable = true }
TOML

pages_in() { # DIRECTORY: its pages, as chapters below its index
    local page
    for page in "$1"/*.md; do
        [ "$page" = "$1/README.md" ] || echo "  - [$(sed -n '1s/^# //p' "$page")]($page)"
    done
}
{
    printf '[Quorate](README.md)\n[Contents](docs/README.md)\n'
    sed -nE 's|^## (.*)|# \1|p; s|^- (\[[^]]*\])\(([^)]*)\).*|- \1(docs/\2)|p' docs/README.md | sed 's|docs/\.\./||' |
        while IFS= read -r line; do
            if [[ $line == '# '* ]]; then printf '\n%s\n\n' "$line"; else echo "$line"; fi
            [[ $line != '# Reference' ]] || echo '- [Javadoc](javadoc.md)'
            [[ ! $line =~ \((.*)/README\.md\) ]] || pages_in "${BASH_REMATCH[1]}"
        done
} >"$book/src/SUMMARY.md"
"$mdbook" build "$book" --dest-dir "$site"

# The jars of Javadoc and the site show the same: all outside of `internal` that names no type in it.
mvn -q -B -Dmaven.test.skip -pl '!dev/checks,!dev/cluster-scenarios,!dev/scenarios,!dev/tutorial,!dev/types,!examples,!dev/quorate-bench,!dev/quorate-peers' \
    compile dependency:build-classpath -DincludeScope=compile -Dmdep.outputFile=target/site.classpath "$@"
find {cluster,state,access,testkit}/*/src/main/java/dev -name '*.java' ! -path '*/internal/*' >"$book/sources"
classpath=$(for file in {cluster,state,access,testkit}/*/target/site.classpath; do tr : '\n' <"$file"; echo; echo "$PWD/${file%site.classpath}classes"; done | sort -u | paste -sd: -)
exports=--add-exports=jdk.javadoc/jdk.javadoc.internal.tool=ALL-UNNAMED
"$JAVA_HOME/bin/javac" $exports -d target/doclet tools/doclet/ApiDoclet.java
"$JAVA_HOME/bin/javadoc" -J$exports -doclet ApiDoclet -docletpath target/doclet \
    -J-XX:TieredStopAtLevel=1 -quiet -Xdoclint:none -notimestamp -encoding UTF-8 -windowtitle Quorate -doctitle Quorate \
    -overview tools/javadoc-overview.html -group Entities 'dev.quorate.entit*:dev.quorate.message:dev.quorate.node:dev.quorate.indexes' \
    -group Clients 'dev.quorate.client:dev.quorate.lock:dev.quorate.changes:dev.quorate.spring:dev.quorate.listener' \
    -cp "$classpath" -d "$site/api" "@$book/sources"
echo "Open $site/index.html"
