package dev.quorate.internal.backups.jobs;

/// The last backup or restore of a node: the document at `/v1/backups`.
///
/// @param kind `backup`, `restore`, or `none`
/// @param state `running`, `done` or `failed`
/// @param vshards number of vShards that are complete, of 1,024
/// @param bytes written or read so far
/// @param keys number of keys in the backup; 0 until that is known
/// @param sentence the result, or the problem
/// @param archive the changes that the node archives meanwhile
public record BackupProgress(
        String kind,
        String directory,
        String state,
        int vshards,
        long bytes,
        long keys,
        String sentence,
        ArchiveProgress archive) {
    static final BackupProgress NONE =
            new BackupProgress("none", "", "done", 0, 0, 0, "", ArchiveProgress.NONE);

    static BackupProgress begun(String kind, String directory) {
        return new BackupProgress(kind, directory, "running", 0, 0, 0, "", ArchiveProgress.NONE);
    }

    /// Whether it has not ended yet.
    public boolean isRunning() {
        return state.equals("running");
    }

    BackupProgress ended(String how, String result) {
        return new BackupProgress(kind, directory, how, vshards, bytes, keys, result, archive);
    }

    BackupProgress with(ArchiveProgress other) {
        return new BackupProgress(kind, directory, state, vshards, bytes, keys, sentence, other);
    }
}
