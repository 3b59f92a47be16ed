package dev.quorate.node.standby;

import dev.quorate.node.backup.BackupFailed;

/// The standby's program cannot read what the source has written. The standby continues after its
/// upgrade.
final class NewerSource extends BackupFailed {
    private static final long serialVersionUID = 1L;

    NewerSource(String cause) {
        super(
                cause
                        + ". Start all nodes of the standby with the source's program; the standby"
                        + " then resumes loading automatically");
    }
}
