package dev.quorate.internal.listener.request;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.types.Bytes;
import java.util.List;

/// The rights that a command needs for one of its keys.
record KeyRights(boolean reads, boolean writes) {
    private static final KeyRights READ = new KeyRights(true, false);
    private static final KeyRights WRITE = new KeyRights(false, true);
    private static final KeyRights BOTH = new KeyRights(true, true);

    /// The rights for a key. Before cluster version 4, sources and targets needed both.
    ///
    /// @param position among the keys of the request
    static KeyRights of(CommandSpec spec, List<Bytes> request, int position, int version) {
        KeyRights usual =
                new KeyRights(
                        spec.access().readsKeys().test(request),
                        !spec.has(CommandFlag.READONLY)
                                && spec.group() != CommandGroup.TRANSACTIONS);
        if (!PastFeature.FULL_ACL.isIn(version)) {
            return usual;
        }
        boolean isFirst = position == 0;
        return switch (spec.name()) {
            case "copy", "sort" -> isFirst ? READ : WRITE;
            case "bitop",
                    "sdiffstore",
                    "sinterstore",
                    "sunionstore",
                    "zdiffstore",
                    "zinterstore",
                    "zrangestore",
                    "zunionstore" ->
                    isFirst ? WRITE : READ;
            case "pfmerge" -> isFirst ? BOTH : READ;
            case "blmove", "brpoplpush", "lmove", "rename", "renamenx", "rpoplpush", "smove" ->
                    isFirst ? BOTH : WRITE;
            default -> usual;
        };
    }
}
