# Sourced by tools/suite.sh and ./build soak: installs the programs that the full tier uses, and finds its optional inputs.

sudo=$([ "$(id -u)" = 0 ] || command -v sudo || true)
missing=()
command -v script >/dev/null || missing+=(bsdutils)
command -v redis-cli >/dev/null && command -v redis-benchmark >/dev/null || missing+=(redis-tools)
command -v redis-server >/dev/null || missing+=(redis-server)
/usr/bin/python3 -c "import redis" 2>/dev/null || missing+=(python3-redis)
/usr/bin/python3 -c "import celery" 2>/dev/null || missing+=(python3-celery)
/usr/bin/python3 -c "import django_redis" 2>/dev/null || missing+=(python3-django-redis)
command -v prometheus-redis-exporter >/dev/null || missing+=(prometheus-redis-exporter)
command -v promtool >/dev/null || missing+=(prometheus)
command -v sidekiq >/dev/null || missing+=(ruby-sidekiq)
command -v chromium >/dev/null && command -v chromedriver >/dev/null || missing+=(chromium chromium-driver)
command -v ip >/dev/null && command -v nft >/dev/null || missing+=(iproute2 nftables)
compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null || command -v postgres >/dev/null || missing+=(postgresql)
command -v cc >/dev/null || missing+=(gcc libc6-dev)
command -v xz >/dev/null || missing+=(xz-utils)
command -v socat >/dev/null && command -v ps >/dev/null || missing+=(socat procps)
command -v debootstrap >/dev/null && command -v systemd-nspawn >/dev/null || missing+=(debootstrap systemd-container)
if [ ${#missing[@]} -gt 0 ]; then
    $sudo apt-get update -q || echo "apt-get update failed; trying the install anyway"
    DEBIAN_FRONTEND=noninteractive $sudo apt-get install -q -y --no-install-recommends "${missing[@]}"
fi

# Debian has only an old Node.js.
if [ "$(node -p 'parseInt(process.versions.node) >= 26' 2>/dev/null)" != true ]; then
    prefix=$PWD/target/programs/nodejs
    [ -x "$prefix/bin/node" ] || micromamba create -q -y -p "$prefix" -c conda-forge 'nodejs>=26' ||
        { echo "The full tier needs Node.js 26 or later. Install it, or micromamba." >&2; exit 69; }
    export PATH=$prefix/bin:$PATH
fi

# Servers for import and export, separated by colons. Debian has only an old Redis;
# conda-forge has the current Redis and Valkey.
if [ -z "${QUORATE_TEST_SERVERS:-}" ]; then
    QUORATE_TEST_SERVERS=$(command -v redis-server)
    for server in redis-server valkey-server; do
        prefix=$PWD/target/programs/$server
        if command -v micromamba >/dev/null; then
            [ -x "$prefix/bin/$server" ] || micromamba create -q -y -p "$prefix" -c conda-forge "$server" || exit 1
            QUORATE_TEST_SERVERS+=:$prefix/bin/$server
        else
            echo "left out: import and export with the current $server, because micromamba is not installed"
        fi
    done
    export QUORATE_TEST_SERVERS
fi

# SeaweedFS is the S3 server of the tests. Debian does not have it.
if [ -z "${QUORATE_TEST_WEED:-}" ] && command -v micromamba >/dev/null; then
    export QUORATE_TEST_WEED=$PWD/target/programs/seaweedfs/bin/weed
    [ -x "$QUORATE_TEST_WEED" ] || micromamba create -q -y -p "${QUORATE_TEST_WEED%/bin/weed}" -c conda-forge 'seaweedfs>=4.18' || exit 1
fi

# A directory with kube-apiserver, kube-controller-manager, kubectl and etcd.
if [ -z "${QUORATE_TEST_KUBERNETES:-}" ] && command -v micromamba >/dev/null; then
    export QUORATE_TEST_KUBERNETES=$PWD/target/programs/kubernetes/bin
    [ -x "$QUORATE_TEST_KUBERNETES/kube-apiserver" ] ||
        micromamba create -q -y -p "${QUORATE_TEST_KUBERNETES%/bin}" -c conda-forge kubernetes-server kubernetes-client etcd || exit 1
fi

# A minimal Debian with systemd, which tests boot as a container. It is renamed when it is complete.
if [ -z "${QUORATE_TEST_DEBIAN:-}" ] && [ "$(id -u)" = 0 ]; then
    export QUORATE_TEST_DEBIAN=$PWD/target/programs/debian
    if [ ! -d "$QUORATE_TEST_DEBIAN" ]; then
        debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus bookworm "$QUORATE_TEST_DEBIAN.new" | tail -n 3
        mv "$QUORATE_TEST_DEBIAN.new" "$QUORATE_TEST_DEBIAN"
    fi
fi

[ -n "${QUORATE_TEST_DATA:-}" ] || [ ! -d ../shared/data ] || QUORATE_TEST_DATA=../shared/data
[ -z "${QUORATE_TEST_DATA:-}" ] || export QUORATE_TEST_DATA="$(readlink -f "$QUORATE_TEST_DATA")"
