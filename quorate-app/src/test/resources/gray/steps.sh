# The steps of GrayFailuresIT. They run on the operator's machine; node i is at 10.0.0.i.

inside() { ip netns exec "$NETWORK-10.0.0.$1" "${@:2}"; }
on() { inside "$1" quorate "${@:2}" --dir "cluster/node-$1"; }
redis() { timeout "${LIMIT:-1}" redis-cli -h "10.0.0.$1" -p 6380 "${@:2}"; }

await() { # WHAT COMMAND...: repeats a command until it succeeds
    local began=${EPOCHREALTIME/./} end=$((SECONDS + 120))
    until "${@:2}" 2>/dev/null; do
        [ $SECONDS -lt $end ] || { echo "never: $1"; tail -n 30 out-*; return 1; }
        sleep 0.1
    done
    echo "$1: after $(((${EPOCHREALTIME/./} - began) / 1000)) ms"
}

probe() ( # NODE PROBE STATUS
    exec 3<>"/dev/tcp/10.0.0.$1/8081"
    printf 'HEAD /health/%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2" >&3
    read -r _ status _ <&3 && [ "$status" = "$3" ]
)

writes() { # NODE...: writes to every group through each node
    local node
    for node; do
        [ "$(printf 'SET key%s v\n' {1..20} | redis "$node" | grep -c '^OK$')" = 20 ] || return 1
    done
}

lists() { { on "$1" health || true; } | tr -s ' \n' ' ' >problems && grep -q "$2" problems && cat problems && echo; }
healthy() { ! { on 1 health || true; } | grep -E 'hangs|cannot|replicas run|relayed|is down' >/dev/null; }
leads_one() { on 1 groups -o json | grep -E "\"leader\" ?: ?$1\b" >/dev/null; }
has_ended() { ! kill -0 "$1"; }
drop() { inside "$1" nft insert rule inet gray input "${@:2}" drop; }
allow() { inside "$1" nft flush chain inet gray input; }

start() {
    env QUORATE_REDIS_PROTECTED_MODE=false QUORATE_REDIS_PLAIN="10.0.0.$1:6380" LD_PRELOAD="$PWD/hold-fsync.so" HOLD_FSYNC="$PWD/hold-$1" \
        NOTIFY_SOCKET="$PWD/notify-$1" WATCHDOG_USEC=400000 \
        ip netns exec "$NETWORK-10.0.0.$1" quorate start --dir "cluster/node-$1" >>"out-$1" 2>&1 &
    echo $! >"pid-$1"
    disown
}

stop() {
    kill "$(<"pid-$1")"
    await "node $1 has stopped" has_ended "$(<"pid-$1")"
}

found() {
    cc -shared -fPIC -o hold-fsync.so "$FILES/hold-fsync.c"
    quorate init --dir cluster --groups 3 --set raft.keep-entries=100 --set apply.flush-every=1s \
        $(printf -- '--node 10.0.0.%s:7400,10.0.0.%s:6379,10.0.0.%s:8081 ' 1 1 1 2 2 2 3 3 3) >/dev/null
    for i in 1 2 3; do
        inside $i nft 'add table inet gray; add chain inet gray input { type filter hook input priority -1; }'
        # otherwise a rule sees a batch of packets as one
        inside $i ip link set eth0 gso_max_segs 1
        socat -u "UNIX-RECV:notify-$i" "CREATE:notified-$i" >/dev/null 2>&1 &
        await "a socket for systemd" test -S "notify-$i"
        start $i
    done
    for i in 1 2 3; do await "node $i is ready" probe $i ready 200; done
    await "node 1 leads a group" leads_one 1
}

pings() { grep -c WATCHDOG=1 "notified-$1"; }
has_pinged() { [ "$(pings "$1")" -ge "$2" ]; }
misses_pings() { # node 1 sends none while node 2 sends five
    local before
    before=$(pings 1)
    await "five pings" has_pinged 2 $(($(pings 2) + 5)) >/dev/null
    [ "$(pings 1)" = "$before" ]
}

hang_disk() {
    await "writes before the fault" writes 1 2 3
    touch hold-1
    await "writes resume beside a hung fsync" writes 2
    await "writes through the third node" writes 3
    await "node 1 is not ready" probe 1 ready 503
    await "node 1 is not live" probe 1 live 503
    await "the watchdog gets no ping" misses_pings
    probe 2 ready 200
    await "the problem is listed" lists 2 "disk of node 1"
    if on 2 safe-to-stop; then return 1; fi
    on 2 safe-to-stop 1 --wait 1m
    rm hold-1
    await "node 1 is ready again" probe 1 ready 200
    await "the watchdog gets pings" has_pinged 1 $(($(pings 1) + 1))
    await "node 1 leads a group" leads_one 1
}

cut_link() {
    drop 1 ip saddr 10.0.0.2
    drop 2 ip saddr 10.0.0.1
    await "writes resume beside a cut link" writes 1 2 3
    await "the problem is listed" lists 1 "relayed through"
    allow 1 && allow 2
    await "no problem" healthy
}

large_writes() {
    local key
    head -c 750000 /dev/urandom | base64 -w0 >value
    for key in key{1..6}; do
        [ "$(LIMIT=10 redis "$1" -x SET "$key" <value)" = OK ] || return 1
    done
    [ "$(LIMIT=10 redis 3 GET key6)" = "$(<value)" ]
}

narrow_paths() {
    stop 1
    QUORATE_LINKS_UDP_PAYLOAD=1450 start 1
    await "node 1 is ready" probe 1 ready 200
    await "node 1 leads a group" leads_one 1
    await "1 MB values on wide paths" large_writes 1
    for i in 1 2 3; do drop $i meta l4proto udp meta length gt 1280; done
    await "1 MB values after a hop has begun to drop large packets" large_writes 1
    await "1 MB values behind that hop" large_writes 2
    grep -h -m1 'have stopped arriving' out-1
    for i in 1 2 3; do allow $i && inside $i ip link set eth0 mtu 1280; done
    stop 1
    QUORATE_LINKS_UDP_PAYLOAD=1450 start 1
    await "node 1 is ready" probe 1 ready 200
    await "1 MB values at an MTU of 1,280" large_writes 1
    grep -h -m1 'UDP send' out-1
    if grep 'UDP send' out-2 out-3; then return 1; fi
}

outruns_node_3() { # writes until the logs of node 1 begin far behind where node 3 has stopped
    printf 'SET key%s v\n' {1..3000} | LIMIT=100 redis 1 >/dev/null
    start 3
    await "node 3 answers" probe 3 live 200 >/dev/null
    await "node 3 is ready, or fetches" eval 'probe 3 ready 200 || grep -q "Fetching snapshot" out-3' >/dev/null
    grep -q 'Fetching snapshot' out-3 || { stop 3; return 1; }
}

block_snapshots() {
    drop 1 udp dport 17400
    drop 2 udp dport 17400
    stop 3
    : >out-3
    await "node 3 needs a snapshot" outruns_node_3
    probe 3 ready 503
    if on 2 safe-to-stop; then return 1; fi
    await "the problem is listed" lists 1 "cannot catch up"
    probe 3 ready 503
    allow 1 && allow 2
    await "node 3 is ready" probe 3 ready 200
}

rolling_restart() {
    for i in 1 2 3; do
        on $i safe-to-stop --wait 2m
        stop $i
        await "writes without node $i" writes $((i % 3 + 1))
        probe $((i % 3 + 1)) safe-to-stop 503
        start $i
    done
    await "writes through all nodes" writes 1 2 3
}
