# Sourced by the scripts: finds a JDK that Quorate runs on, and runs its programs.

is_jdk_25() { # whether a directory is the home of a JDK 25 or later
    local release
    release=$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null || true)
    [ -x "$1/bin/java" ] && [ "${release:-0}" -ge 25 ]
}

home_of() { # prints the home of a `java` command
    local java
    java=$(readlink -f "$1")
    if [ -f "${java%/bin/java}/release" ]; then
        echo "${java%/bin/java}"
    else # a shim, such as those of macOS, asdf and jenv
        "$1" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.home = //p'
    fi
}

find_jdk() { # prints the home of a JDK 25 or later, or says what to install
    local home java
    for java in "${JAVA_HOME:+$JAVA_HOME/bin/java}" "$(command -v java || true)"; do
        [ -x "$java" ] && home=$(home_of "$java") && is_jdk_25 "$home" && { echo "$home"; return; }
    done
    for home in /usr/lib/jvm/* ~/.sdkman/candidates/java/* ~/.jdks/* /opt/* \
        {,~}/Library/Java/JavaVirtualMachines/*/Contents/Home \
        {/opt/homebrew,/usr/local}/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
        is_jdk_25 "$home" && { echo "$home"; return; }
    done
    echo "Quorate needs a JDK 25 or later and found none (looked at JAVA_HOME, PATH, /usr/lib/jvm, ~/.sdkman, ~/.jdks, /opt, /Library/Java and Homebrew). Install one, for example Eclipse Temurin 25 (https://adoptium.net), or set JAVA_HOME." >&2
    return 69
}

run_java() { # run_java JAR LIBRARIES MAIN ARGUMENT...: replaces this shell by a program; needs $jdk
    local jar=$1 libraries=$2 main=$3 cache=${1%.jar}.aot fast java memory planned
    local own=${QUORATE_JAVA_OPTS:-} inherited="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
    local collector='-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC'
    shift 3
    # What makes a start fast, if it is there: JavaCommand does the same for processes that Java starts.
    fast=(-Djava.library.path="$(dirname "$jar")/native")
    [ "$cache" -nt "$jar" ] && fast+=(-XX:AOTCache="$cache" '-Xlog:aot*=off')
    # `quorate lock` gives these back to its command.
    export QUORATE_CALLER_LC_ALL=${LC_ALL:-} QUORATE_CALLER_MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-}
    # Without it Java cannot use paths with letters beyond ASCII where the locale is C.
    # macOS always uses UTF-8 for them, and may lack this locale.
    [[ $OSTYPE == darwin* ]] || export LC_ALL=C.UTF-8
    # Each arena of glibc keeps freed memory, and by default there are eight for each processor.
    export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2}
    java=("$jdk/bin/java" --enable-native-access=ALL-UNNAMED
        -XX:+ExitOnOutOfMemoryError "${fast[@]}")
    memory=-Xmx1g
    [[ "$own $inherited" =~ $collector ]] || memory+=' -XX:+UseSerialGC'
    # An import waits for the cluster, and the optimizing compiler would take more CPU than it saves.
    [ "$main ${1:-}" != "dev.quorate.app.Main import" ] || memory+=' -XX:TieredStopAtLevel=1'
    if [ "$main ${1:-}" = "dev.quorate.app.Main start" ]; then
        # A node's heap and collector follow from its settings, which a short-lived JVM reads: docs/adr/0059.
        # That one runs without the user's options, so that agents do not start twice.
        if planned=$(unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
            "${java[@]}" -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xlog:disable -XX:+DisplayVMOutputToStderr \
                -cp "$jar:$libraries" dev.quorate.app.cluster.JvmOptions "$own" "$inherited" "$@"); then
            memory=$planned
        else
            echo "quorate: the heap could not be sized, see the lines above; starting with $memory $own" >&2
        fi
    fi
    # shellcheck disable=SC2086 # the options are several words
    exec "${java[@]}" $memory $own -Dquorate.command="$0" -cp "$jar:$libraries" "$main" "$@"
}
