package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.PeerDiscovery;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Candidate addresses of one peer: its known address, the known port at the host from which it
/// last connected, and the seeds. Any address is safe to try, because the peer must prove its
/// identity.
///
/// Owned by the dialling event loop.
final class PeerAddresses {
    private final PeerDiscovery finding;
    private InetSocketAddress known;
    private @Nullable InetSocketAddress caller;
    private @Nullable InetSocketAddress last;
    private int attempts;

    PeerAddresses(PeerDiscovery finding, InetSocketAddress known) {
        this.finding = finding;
        this.known = known;
    }

    InetSocketAddress known() {
        return known;
    }

    /// The known port at the host from which the peer last connected; null if it has not.
    @Nullable InetSocketAddress caller() {
        return caller;
    }

    /// Updates the known address.
    ///
    /// @return false if it is unchanged
    boolean moved(InetSocketAddress address) {
        if (address.equals(known)) {
            return false;
        }
        known = address;
        caller = null;
        last = null;
        attempts = 0;
        return true;
    }

    /// The peer was reached at this address.
    void found(InetSocketAddress place) {
        last = place;
        attempts = 0;
    }

    /// The peer has connected from this host.
    void calledFrom(InetAddress host) {
        caller = new InetSocketAddress(host, known.getPort());
    }

    /// Creates the lookup of all candidates, which may run on another thread.
    LookUp lookUp() {
        List<InetSocketAddress> others = new ArrayList<>();
        if (caller != null) {
            others.add(caller);
        }
        others.addAll(finding.seeds());
        return new LookUp(finding, known, last, others);
    }

    /// Chooses the next address to dial: the known address first, then the others in turn.
    ///
    /// @param there result of [LookUp#run]
    /// @param isTaken whether an address is known to belong to another node
    /// @return null if there is no candidate
    @Nullable InetSocketAddress next(
            List<InetSocketAddress> there, Predicate<InetSocketAddress> isTaken) {
        List<InetSocketAddress> free = there.stream().filter(isTaken.negate()).toList();
        List<InetSocketAddress> choice = free.isEmpty() ? there : free;
        return choice.isEmpty() ? null : choice.get(attempts++ % choice.size());
    }

    /// Lookup of all candidates, some of which may need the name service.
    ///
    /// @param last address at which the peer was last reached; used if its name cannot be resolved
    record LookUp(
            PeerDiscovery finding,
            InetSocketAddress known,
            @Nullable InetSocketAddress last,
            List<InetSocketAddress> others) {
        boolean mayBlock() {
            return known.isUnresolved()
                    || others.stream().anyMatch(InetSocketAddress::isUnresolved);
        }

        /// Candidates that need no name service.
        List<InetSocketAddress> resolved() {
            return Stream.concat(Stream.ofNullable(last), others.stream())
                    .filter(place -> !place.isUnresolved())
                    .distinct()
                    .toList();
        }

        /// Resolves all candidates, without duplicates.
        List<InetSocketAddress> run() {
            Set<InetSocketAddress> places = new LinkedHashSet<>(finding.lookUp(known));
            if (places.isEmpty() && last != null) {
                places.add(last);
            }
            for (InetSocketAddress other : others) {
                places.addAll(finding.lookUp(other));
            }
            return List.copyOf(places);
        }
    }
}
