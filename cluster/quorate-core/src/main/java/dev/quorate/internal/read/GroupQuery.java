package dev.quorate.internal.read;

import dev.quorate.api.Outcome;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.types.Prefixes.OfQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import org.jspecify.annotations.Nullable;

/// What a read asks of a group. A node decodes it once, when the read arrives.
public sealed interface GroupQuery
        permits GroupQuery.Application,
                GroupQuery.Slots,
                GroupQuery.BackupFormats,
                GroupQuery.Export,
                GroupQuery.LockStatus,
                GroupQuery.Malformed,
                ViewRequest,
                RecordedQuery {
    /// A query for the state machine.
    record Application(Bytes query) implements GroupQuery {}

    /// A read of a transaction, which the lane answers.
    record Slots(SlotQuery query) implements GroupQuery {}

    /// Asks the lane for [dev.quorate.api.ShardedStateMachine#backupFormats].
    record BackupFormats() implements GroupQuery {}

    /// A read of a backup, which the lane answers.
    record Export(ExportRequest request) implements GroupQuery {}

    /// Asks for holders, waiters and open commits. The leader's core answers from memory, without a
    /// quorum or the state machine.
    record LockStatus() implements GroupQuery {}

    /// A query with one of Quorate's prefixes that this build cannot read.
    record Malformed(Bytes payload, String cause) implements GroupQuery {}

    /// The payload of the read.
    default Bytes encode() {
        return switch (this) {
            case Application(Bytes query) -> query;
            case Slots(SlotQuery query) -> query.writeTo(OfQuery.SLOTS.writer()).finish();
            case BackupFormats _ -> OfQuery.EXPORT.writer().finish();
            case Export(ExportRequest request) ->
                    OfQuery.EXPORT.writer().bytes(request.encode()).finish();
            case LockStatus _ -> OfQuery.LOCK_STATUS.writer().finish();
            case ViewRequest view -> view.writeTo(OfQuery.VIEW.writer()).finish();
            case RecordedQuery recorded -> recorded.writeTo(OfQuery.RECORDED.writer()).finish();
            case Malformed malformed -> malformed.payload();
        };
    }

    /// Decodes any payload.
    static GroupQuery decode(Bytes payload) {
        OfQuery prefix = OfQuery.find(payload);
        if (prefix == null) {
            return new Application(payload);
        }
        BytesReader in = new BytesReader(payload);
        in.u8();
        in.bytes();
        try {
            return switch (prefix) {
                case SLOTS -> new Slots(SlotQuery.read(in));
                case RECORDED -> RecordedQuery.read(in);
                case VIEW -> ViewRequest.read(in);
                case EXPORT ->
                        in.hasMore()
                                ? new Export(ExportRequest.decode(in.bytes()))
                                : new BackupFormats();
                case LOCK_STATUS -> new LockStatus();
            };
        } catch (IllegalArgumentException malformed) {
            return new Malformed(
                    payload,
                    "a query that begins with "
                            + prefix
                            + " is malformed: "
                            + malformed.getMessage());
        }
    }

    /// The refusal of an application's query that would be taken for one of Quorate's; otherwise
    /// null.
    static Outcome.@Nullable Rejected refusalOfReserved(Bytes query) {
        OfQuery prefix = OfQuery.find(query);
        return prefix == null
                ? null
                : new Outcome.Rejected(
                        Outcome.Code.INVALID,
                        Outcome.Retry.NEVER,
                        /* leader= */ null,
                        "queries that begin with "
                                + prefix
                                + " are reserved for Quorate: begin yours with other bytes");
    }
}
