package dev.quorate.internal.node.formation;

import dev.quorate.api.Outcome;
import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.Formation;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.config.FormationSettings;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.HostNames;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.enrolment.EnrolmentServer;
import dev.quorate.internal.transport.enrolment.SecretExchange;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.KeyPair;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the steps of a [Formation] until the node's directory belongs to a cluster. Meanwhile
/// it replies to other nodes on the enrolment port.
///
/// One thread calls [#run]; any thread may call the other methods.
public final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final long REMINDER_NANOS = Duration.ofSeconds(30).toNanos();

    private final QuorateConfig config;
    private final FormationSettings settings;
    private final FounderCalls calls;
    private final NodeDirectory directory;
    private final FirstFiles files;
    private final boolean isCompact;
    private final Semaphore news = new Semaphore(0);
    private volatile boolean isCancelled;

    /// Calls of a formation hold its monitor.
    private volatile @Nullable Formation formation;

    private String logged = "";
    private long loggedNanos;

    /// Reads and writes nothing. A cluster that this node founds is spread.
    public FirstStart(QuorateConfig config) {
        this(config, /* isCompact= */ false);
    }

    /// @param isCompact whether a cluster that this node founds should be compact
    public FirstStart(QuorateConfig config, boolean isCompact) {
        this.isCompact = isCompact;
        this.config = config;
        settings = config.formation();
        calls = new FounderCalls(config);
        directory = new NodeDirectory(config.directory());
        files = new FirstFiles(directory);
    }

    /// Whether the node has founders and belongs to no cluster yet.
    public boolean isNeeded() {
        return settings.isSet() && files.isEmpty();
    }

    /// For whom the node waits and why, as a sentence.
    public String waitingFor() {
        Formation current = formation;
        if (current == null) {
            return "starting";
        }
        synchronized (current) {
            return current.waitingFor();
        }
    }

    /// Checks the file with the secret.
    ///
    /// @throws StartRefused if it has no usable secret
    public void requireSecret() {
        try {
            if (ClusterSecret.read(settings.secretFile()).isEmpty()) {
                throw new StartRefused(
                        settings.secretFile()
                                + " is missing or empty: cluster.secret-file needs a secret, which"
                                + " `quorate secret` makes");
            }
        } catch (IOException e) {
            throw new StartRefused(String.valueOf(e.getMessage()), e);
        }
    }

    /// Makes [#run] return soon.
    public void cancel() {
        isCancelled = true;
        news.release();
    }

    /// Waits without limit until the node has founded or joined its cluster.
    ///
    /// @return false after [#cancel]
    /// @throws StartRefused if the secret is unusable or refused, the port is in use, or the
    ///   directory cannot be written
    public boolean run() throws InterruptedException {
        if (!isNeeded()) {
            return true;
        }
        requireSecret();
        try (EnrolmentServer _ = listen()) {
            while (files.isEmpty() && !isCancelled) {
                runWith(files.begin());
            }
            return !isCancelled;
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new StartRefused(
                    "the node in %s cannot enter cluster %s: %s"
                            .formatted(directory.root(), settings.name(), e.getMessage()),
                    e);
        }
    }

    /// Listens with a certificate that is used for nothing else: clients rely on the secret.
    private EnrolmentServer listen() {
        NodeIdentity temporary =
                ClusterCa.create(new ClusterId(0, 0))
                        .newIdentity(new NodeId(1), ClusterCa.LEAF_VALIDITY);
        EnrolmentServer server =
                EnrolmentServer.start(
                        Addresses.own(config.links().enrol(), HostNames.SYSTEM),
                        new LiveIdentity(temporary),
                        _ -> null,
                        (_, _) ->
                                new EnrolmentReply.Refusal(
                                        Outcome.Retry.REDIRECT, "this node has no cluster yet"));
        server.serveBySecret(
                new SecretExchange.Host() {
                    @Override
                    public SecretExchange.Credentials credentials() {
                        return calls.credentials();
                    }

                    @Override
                    public @Nullable MemberNotice noticed(MemberNotice notice) {
                        Formation current = formation;
                        if (current != null && Addresses.canBeCalled(notice.name())) {
                            synchronized (current) {
                                current.noticed(notice);
                            }
                        }
                        return null;
                    }

                    @Override
                    public InquiryReply reply(Inquiry inquiry) {
                        Formation current = formation;
                        if (current == null) {
                            return new InquiryReply.NotYet("it is starting");
                        }
                        synchronized (current) {
                            return current.reply(inquiry);
                        }
                    }
                });
        return server;
    }

    private void runWith(KeyPair keys) throws IOException, InterruptedException {
        Inquiry own = inquiry(keys);
        Formation current = new Formation(own, System.nanoTime());
        formation = current;
        boolean goesOn = true;
        while (goesOn && !isCancelled) {
            Formation.Step step;
            synchronized (current) {
                step = current.step(System.nanoTime());
            }
            goesOn = execute(step, current, own, keys);
        }
    }

    /// Executes a step, and returns whether further steps follow.
    private boolean execute(Formation.Step step, Formation current, Inquiry own, KeyPair keys)
            throws IOException, InterruptedException {
        switch (step) {
            case Formation.SaveKey _ -> {
                NodeIdentity.saveKey(directory.root(), keys);
                synchronized (current) {
                    current.keySaved();
                }
                return true;
            }
            case Formation.Inquire(long round, var founders) -> {
                if (round > 1) {
                    report(own.name());
                }
                founders.forEach(founder -> inquire(current, round, founder, own));
                return true;
            }
            case Formation.Sleep(long untilNanos) -> {
                var _ = news.tryAcquire(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                return true;
            }
            case Formation.FoundCluster founding -> {
                ClusterId cluster = files.found(founding, settings.groups(), isCompact, keys);
                LOG.info("Founded cluster {} with {}", cluster, settings.founders());
            }
            case Formation.Enter(InquiryReply.Admitted admission) -> {
                NodeId self = files.enter(admission, keys, own.name());
                LOG.info("Admitted to cluster {} as {}", admission.cluster(), self);
            }
            case Formation.DiscardKey _ -> {
                LOG.warn("Discarded this node's key: the cluster no longer accepts it");
                directory.deleteKeys();
            }
            case Formation.Abort(String sentence) -> throw new StartRefused(sentence);
        }
        return false;
    }

    private void inquire(Formation current, long round, String founder, Inquiry own) {
        Runnable call =
                () -> {
                    InquiryReply reply = calls.inquire(founder, own);
                    synchronized (current) {
                        current.replied(round, founder, reply);
                    }
                    news.release();
                };
        Thread.ofVirtual().name("quorate-inquiry").start(call);
    }

    private void report(String name) {
        String sentence = waitingFor();
        if (!sentence.equals(logged) || System.nanoTime() - loggedNanos >= REMINDER_NANOS) {
            LOG.info("Node {} of cluster {} is {}", name, settings.name(), sentence);
            logged = sentence;
            loggedNanos = System.nanoTime();
        }
    }

    private Inquiry inquiry(KeyPair keys) {
        CertificateRequest request = CertificateRequest.of(keys);
        String name = config.links().announced();
        // the node registers its other addresses at each start
        SortedMap<String, String> addresses = new TreeMap<>();
        if (!calls.enrolmentAddress(name).equals(name)) {
            addresses.put("enrol", calls.enrolmentAddress(name));
        }
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        request.spkiSha256(),
                        name,
                        "",
                        addresses,
                        new TreeMap<>(settings.labels()),
                        MembershipFile.SUPPORTED);
        return new Inquiry(claim, request.der(), settings.founders(), settings.cluster());
    }
}
