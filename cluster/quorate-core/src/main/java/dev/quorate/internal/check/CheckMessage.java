package dev.quorate.internal.check;

import java.util.List;

/// What the leader of a group and its replicas exchange. Any message may be lost or duplicated.
public sealed interface CheckMessage {
    /// From the leader, which repeats it until the finding is final.
    sealed interface Question extends CheckMessage {}

    /// Asks for the spans of results that end after an index.
    record AskResults(long afterIndex) implements Question {}

    /// Asks for the digest of the state at the [CheckEntry.Compare] with this index.
    record AskState(long index) implements Question {}

    /// Asks the replica to copy its state to a file, unless it has done so for this number.
    record AskCopy(long number) implements Question {}

    /// From a replica.
    record Response(Question question, Finding finding) implements CheckMessage {}

    /// A replica's reply to a question.
    sealed interface Finding {}

    /// The recent results, oldest first.
    record Spans(long appliedIndex, List<ResultSpan> spans) implements Finding {}

    /// The digest of the state.
    ///
    /// @param hasData false if the state machine offers no scan of its rows
    /// @param format differs between programs whose rows cannot be compared
    record Scanned(Digests digests, boolean hasData, long format) implements Finding {
        /// The digest of a machine that has only one format.
        public Scanned(Digests digests, boolean hasData) {
            this(digests, hasData, 0);
        }
    }

    /// The replica cannot do what was asked.
    record Unable(String reason) implements Finding {}

    /// Findings without content. The order is part of the format: append only.
    enum Stage implements Finding {
        /// The scan or the copy is in progress.
        WORKING,
        /// The replica has not applied the entry yet.
        BEHIND,
        /// The replica waits for a snapshot, or installs it.
        REBUILDING,
        /// The replica is past the entry and has no view of it, after a restart or a snapshot.
        MISSED,
        /// The copy is durable.
        COPIED
    }
}
