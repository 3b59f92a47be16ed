package dev.quorate.internal.metadata;

/// An applier needs entries that its node no longer keeps, and does not implement
/// [dev.quorate.metadata.MetadataApplier#install].
public final class InstallUnsupported extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public InstallUnsupported(long index) {
        super(
                "it needs the state of group 0 at entry %d, because earlier entries are not kept. Implement install(MetadataState), with an empty body if it may skip entries; for DDL alone, use catalog().register"
                        .formatted(index));
    }
}
