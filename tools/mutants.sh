#!/usr/bin/env bash
# Runs tools/Mutants.java on the compiled modules, for ./build; --prepare compiles it. Needs JAVA_HOME.
set -euo pipefail
classpath=quorate-app/target/classes:dev/scenarios/target/classes:$(cat cluster/quorate-storage/target/test.classpath)
for module in quorate-app state/quorate-query state/quorate-indexes dev/scenarios; do
    # with the bridge, the JDK logs a stack trace for each process that is started
    classpath=$classpath:$(sed -E 's/[^:]*slf4j-(jdk-platform-logging|nop)[^:]*//g' $module/target/test.classpath)
done
if [ "$*" = --prepare ]; then
    rm -rf target/mutants
    mkdir -p target/mutants
    printf 'Premain-Class: Redefinition\nCan-Redefine-Classes: true\n' >target/mutants/agent.txt
    "$JAVA_HOME/bin/jar" --create --file target/mutants/agent.jar --manifest target/mutants/agent.txt
    exec "$JAVA_HOME/bin/javac" -Xlint:all -Werror -cp "$classpath" -d target/mutants/tool tools/*.java
fi
exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "target/mutants/tool:$classpath" Mutants "$@"
