package dev.quorate.peers;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// etcd: three processes of the `etcd` program without encryption, and one group.
final class EtcdSystem implements Bank, LockService {
    private static final int KEYS = 4096;
    private static final int CHANNELS = 8;

    /// etcd's default limits for a transaction are 128 operations and 1.5 MiB.
    private static final int BATCH_KEYS = 128;

    private static final int BATCH_BYTES = 1 << 20;

    private final List<Process> processes = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    private EtcdSystem() {}

    static EtcdSystem start(Setup setup) throws IOException {
        EtcdSystem system = new EtcdSystem();
        List<Integer> ports = Setup.freePorts(2 * Setup.MEMBERS);
        StringJoiner members = new StringJoiner(",");
        for (int member = 0; member < Setup.MEMBERS; member++) {
            members.add("m" + member + "=" + url(setup, member, ports.get(Setup.MEMBERS + member)));
        }
        Files.createDirectories(setup.directory());
        for (int member = 0; member < Setup.MEMBERS; member++) {
            String client = url(setup, member, ports.get(member));
            String peer = url(setup, member, ports.get(Setup.MEMBERS + member));
            List<String> command = new ArrayList<>(setup.hosts().get(member).launcher());
            command.addAll(List.of("etcd", "--name", "m" + member));
            command.addAll(List.of("--data-dir", setup.member(member).toString()));
            command.addAll(List.of("--listen-client-urls", client));
            command.addAll(List.of("--advertise-client-urls", client));
            command.addAll(List.of("--listen-peer-urls", peer));
            command.addAll(List.of("--initial-advertise-peer-urls", peer));
            command.addAll(List.of("--initial-cluster", members.toString()));
            command.addAll(List.of("--log-level", "error"));
            system.processes.add(
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(setup.directory().resolve("m" + member).toFile())
                            .start());
        }
        for (int channel = 0; channel < CHANNELS; channel++) {
            int member = channel % Setup.MEMBERS;
            system.channels.add(
                    NettyChannelBuilder.forAddress(
                                    setup.hosts().get(member).address(), ports.get(member))
                            .usePlaintext()
                            .build());
        }
        Setup.await("electing a leader", system::answers);
        return system;
    }

    private static String url(Setup setup, int member, int port) {
        return "http://" + setup.hosts().get(member).address() + ":" + port;
    }

    private boolean answers() {
        try {
            return KVGrpc.newBlockingStub(channels.getFirst())
                    .put(PutRequest.getDefaultInstance().toBuilder().setKey(key(0)).build())
                    .hasHeader();
        } catch (io.grpc.StatusRuntimeException e) {
            return false; // it is starting
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFrom("key:" + number, StandardCharsets.US_ASCII);
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        put(Math.floorMod(next.get(), KEYS), payload, done);
    }

    void put(int key, byte[] value, Consumer<@Nullable Throwable> done) {
        whenDone(KVGrpc.newFutureStub(nextChannel()).put(putRequest(key, value)), done);
    }

    /// A linearizable read, which is etcd's default.
    void get(int key, Consumer<@Nullable Throwable> done) {
        whenDone(
                KVGrpc.newFutureStub(nextChannel())
                        .range(RangeRequest.newBuilder().setKey(key(key)).build()),
                done);
    }

    /// Writes the keys from 0 on with random values, many in each transaction.
    void fill(int keys, int valueBytes) {
        int batch = Math.clamp(BATCH_BYTES / valueBytes, 1, BATCH_KEYS);
        byte[] value = new byte[valueBytes];
        for (int first = 0; first < keys; first += batch) {
            TxnRequest.Builder request = TxnRequest.newBuilder();
            for (int key = first; key < Math.min(keys, first + batch); key++) {
                ThreadLocalRandom.current().nextBytes(value);
                request.addSuccess(RequestOp.newBuilder().setRequestPut(putRequest(key, value)));
            }
            var _ = KVGrpc.newBlockingStub(nextChannel()).txn(request.build());
        }
    }

    private static PutRequest putRequest(int key, byte[] value) {
        return PutRequest.newBuilder()
                .setKey(key(key))
                .setValue(ByteString.copyFrom(value))
                .build();
    }

    private ManagedChannel nextChannel() {
        return channels.get(Math.floorMod(next.getAndIncrement(), CHANNELS));
    }

    private static void whenDone(ListenableFuture<?> reply, Consumer<@Nullable Throwable> done) {
        Futures.addCallback(
                reply,
                new FutureCallback<Object>() {
                    @Override
                    public void onSuccess(Object response) {
                        done.accept(null);
                    }

                    @Override
                    public void onFailure(Throwable error) {
                        done.accept(error);
                    }
                },
                MoreExecutors.directExecutor());
    }

    /// Reads both accounts, and writes them if their revisions are unchanged. A conflict returns
    /// the new values, which saves a read.
    @Override
    public void transfer(int from, int to) {
        KVGrpc.KVBlockingStub stub = KVGrpc.newBlockingStub(nextChannel());
        List<ByteString> keys = List.of(key(KEYS + from), key(KEYS + to));
        List<RequestOp> reads =
                keys.stream()
                        .map(key ->
                                RequestOp.newBuilder()
                                        .setRequestRange(RangeRequest.newBuilder().setKey(key))
                                        .build())
                        .toList();
        TxnResponse last = stub.txn(TxnRequest.newBuilder().addAllSuccess(reads).build());
        do {
            TxnRequest.Builder request = TxnRequest.newBuilder().addAllFailure(reads);
            for (int i = 0; i < keys.size(); i++) {
                RangeResponse found = last.getResponses(i).getResponseRange();
                KeyValue account =
                        found.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : found.getKvs(0);
                long balance =
                        account.getValue().isEmpty()
                                ? 0
                                : Long.parseLong(account.getValue().toStringUtf8());
                request.addCompare(
                        Compare.newBuilder()
                                .setKey(keys.get(i))
                                .setTarget(Compare.CompareTarget.MOD)
                                .setModRevision(account.getModRevision()));
                request.addSuccess(
                        RequestOp.newBuilder()
                                .setRequestPut(
                                        PutRequest.newBuilder()
                                                .setKey(keys.get(i))
                                                .setValue(
                                                        ByteString.copyFromUtf8(
                                                                Long.toString(
                                                                        balance
                                                                                + (i == 0
                                                                                        ? -1
                                                                                        : 1))))));
            }
            last = stub.txn(request.build());
        } while (!last.getSucceeded());
    }

    /// The lock service of etcd, with a lease that outlasts the run.
    @Override
    public Holder connect() {
        ManagedChannel channel = nextChannel();
        long lease =
                LeaseGrpc.newBlockingStub(channel)
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(86_400).build())
                        .getID();
        LockGrpc.LockBlockingStub locks = LockGrpc.newBlockingStub(channel);
        return name -> {
            LockRequest request =
                    LockRequest.newBuilder()
                            .setName(ByteString.copyFromUtf8(name))
                            .setLease(lease)
                            .build();
            UnlockRequest release =
                    UnlockRequest.newBuilder().setKey(locks.lock(request).getKey()).build();
            return () -> {
                var _ = locks.unlock(release);
            };
        };
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        Setup.stop(processes);
    }
}
