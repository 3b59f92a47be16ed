package dev.quorate.internal.transport.link;

import dev.quorate.internal.core.BootHistory;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;

/// Thread-safe record of peers' boots and journal positions ([BootHistory]).
final class PeerBoots {
    private final BootHistory history = new BootHistory();

    /// Checks and records a peer's hello.
    ///
    /// @param knownEpoch the peer's latest boot epoch registered in group 0; 0 for none
    /// @throws Refused if the hello comes from an older boot than the latest known one, from a
    ///   second process with the same boot epoch, or from a boot that lacks journal records of an
    ///   earlier one
    synchronized void see(Hello hello, long knownEpoch) throws Refused {
        BootHistory.Lineage lineage = new BootHistory.Lineage(hello.nonce(), hello.earlier());
        BootHistory.Objection objection =
                history.check(hello.node(), hello.bootEpoch(), lineage, knownEpoch);
        if (objection != null) {
            throw new Refused(
                    objection.permanent() ? RefusalCode.DATA_LOST : RefusalCode.ROLLBACK,
                    objection.sentence());
        }
    }

    /// Records how far a peer's journal is forced.
    ///
    /// @param boot the nonce of the hello on that connection
    synchronized void reached(NodeId peer, long boot, JournalPosition journal) {
        history.reached(peer, boot, journal);
    }
}
