package dev.quorate.internal.service;

import dev.quorate.api.NotYet;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.util.List;

/// A query of a service in a snapshot of the cluster. Its reply is a [ServiceAnswer].
///
/// @param request an encoded [ServiceRequest]
public record SnapshotQuery(Scope scope, Bytes request) {
    /// What is asked. The order is part of the format: append only.
    public enum Scope {
        /// The key of the request.
        KEY,
        /// A state with all keys that the group owns, once.
        GROUP,
        /// Each key that the group owns. The answer is a sequence of key and answer.
        EACH_KEY
    }

    private static final List<Scope> SCOPES = List.of(Scope.values());

    /// Encodes the query.
    public Bytes encode() {
        return new BytesWriter().choice(SCOPES, scope).bytes(request).finish();
    }

    static SnapshotQuery decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new SnapshotQuery(in.choice(SCOPES), in.bytes());
    }

    /// Answers from the keys within the mask.
    ServiceAnswer answer(HostedService service, SlotSet mask, UserCode code) {
        ServiceRequest asked = ServiceRequest.decode(request);
        int version = ServiceRequest.versionOf(request);
        try {
            return switch (scope) {
                case KEY -> service.holderOf(asked.key()).query(asked, version, code);
                case GROUP -> service.masked(mask).query(asked, version, code);
                case EACH_KEY -> eachKey(service, mask, asked, version, code);
            };
        } catch (NotYet _) {
            return new ServiceAnswer.Refused(
                    "service %s threw NotYet, but a snapshot never changes: wait with a plain read"
                            .formatted(asked.service()));
        }
    }

    private static ServiceAnswer eachKey(
            HostedService service, SlotSet mask, ServiceRequest asked, int version, UserCode code) {
        if (!service.state().isMovable()) {
            return new ServiceAnswer.Refused(
                    "service %s cannot list its keys: implement MovableState, or use readEach"
                            .formatted(asked.service()));
        }
        BytesWriter out = new BytesWriter();
        for (String key : service.keysIn(mask)) {
            ServiceAnswer answer =
                    service.holderOf(key)
                            .query(
                                    new ServiceRequest(asked.service(), key, asked.payload()),
                                    version,
                                    code);
            if (!(answer instanceof ServiceAnswer.Value(Bytes encoded))) {
                return answer;
            }
            out.text(key).bytes(encoded);
        }
        return new ServiceAnswer.Value(out.finish());
    }
}
