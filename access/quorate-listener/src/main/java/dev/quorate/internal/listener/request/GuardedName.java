package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A name to which key patterns apply in a command `Q.*`, such as `account:ada` or `lock:report`
/// (rule C5). It is no key of the store, so `COMMAND GETKEYS` and databases ignore it.
record GuardedName(Bytes name, boolean isWritten) {
    /// The arguments of one message of `Q.BATCH`.
    private static final int BATCH_WORDS = 5;

    private static final Bytes CALL = Bytes.utf8("call");
    private static final Bytes LOCK = Bytes.utf8("lock");
    private static final Bytes SEQUENCE = Bytes.utf8("sequence");

    /// The names of a request whose number of arguments is valid.
    static List<GuardedName> of(CommandSpec spec, List<Bytes> request) {
        return switch (spec.name()) {
            case "q.write" -> List.of(written(request.get(1), request.get(2)));
            case "q.read", "q.changes" -> List.of(read(request.get(1), request.get(2)));
            case "q.batch" -> ofBatch(request);
            case "q.call" -> List.of(written(CALL, request.get(1)));
            case "q.claim" -> List.of(written(LOCK, request.get(4)));
            case "q.hold", "q.keep" -> List.of(written(LOCK, request.get(1)));
            case "q.members" -> List.of(read(LOCK, request.get(2)));
            case "q.try" -> List.of(written(LOCK, request.get(3)));
            case "q.getsetting" -> List.of(ofSetting(request.get(1), /* isWritten= */ false));
            case "q.putsetting" -> List.of(ofSetting(request.get(1), /* isWritten= */ true));
            case "q.next", "q.drop" -> List.of(written(SEQUENCE, request.get(1)));
            case "q.feed", "q.settings" -> List.of(); // they omit what the user may not read
            case "q.info", "q.session", "q.await", "q.release", "q.ack", "q.tag" -> List.of();
            default -> throw new IllegalStateException("no rights are defined for " + spec.name());
        };
    }

    private static GuardedName ofSetting(Bytes name, boolean isWritten) {
        return new GuardedName(Bytes.utf8(AccessRules.SETTING + name.toUtf8()), isWritten);
    }

    private static List<GuardedName> ofBatch(List<Bytes> request) {
        long count = Decimal.parse(request.get(1)).orElse(0);
        List<GuardedName> names = new ArrayList<>();
        for (int i = 2;
                names.size() < count && i + BATCH_WORDS <= request.size();
                i += BATCH_WORDS) {
            boolean isRead = CommandSpec.lower(request.get(i)).equals("read");
            names.add(new GuardedName(joined(request.get(i + 1), request.get(i + 2)), !isRead));
        }
        return names;
    }

    private static GuardedName written(Bytes kind, Bytes name) {
        return new GuardedName(joined(kind, name), true);
    }

    private static GuardedName read(Bytes kind, Bytes name) {
        return new GuardedName(joined(kind, name), false);
    }

    private static Bytes joined(Bytes kind, Bytes name) {
        ByteBuffer all = ByteBuffer.allocate(kind.length() + 1 + name.length());
        return Bytes.wrap(all.put(kind.asBuffer()).put((byte) ':').put(name.asBuffer()).array());
    }
}
