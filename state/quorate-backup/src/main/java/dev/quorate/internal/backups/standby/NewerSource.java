package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backups.export.BackupFailed;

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
