import org.jspecify.annotations.NullMarked;

/// Backups, the archive, standbys and the change feed. It has no API: `dev.quorate.admin` starts
/// them.
@NullMarked
module dev.quorate.backup {
    requires transitive dev.quorate.node;
    requires org.slf4j;

    exports dev.quorate.internal.backups.archive to
            dev.quorate.admin,
            dev.quorate.entities;
    exports dev.quorate.internal.backups.export to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.kvsim,
            dev.quorate.listener;
    exports dev.quorate.internal.backups.feed to
            dev.quorate.admin,
            dev.quorate.listener,
            dev.quorate.rows;
    exports dev.quorate.internal.backups.jobs to
            dev.quorate.admin,
            quorate.app;
    exports dev.quorate.internal.backups.objects to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.s3,
            quorate.app;

    opens dev.quorate.internal.backups.archive to
            tools.jackson.databind;
    opens dev.quorate.internal.backups.jobs to
            tools.jackson.databind;

    uses dev.quorate.internal.backups.feed.ChangeDecoder;
    uses dev.quorate.internal.backups.objects.BucketProvider;

    provides dev.quorate.internal.node.runtime.StartCheck with
            dev.quorate.internal.backups.standby.SealCheck.Starter;
}
