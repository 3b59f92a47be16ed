import org.jspecify.annotations.NullMarked;

/// The embedding API. An application opens the packages of its commands and states to
/// `tools.jackson.databind`.
@NullMarked
module dev.quorate.node {
    requires transitive dev.quorate.message;
    requires transitive dev.quorate.storage;
    requires transitive dev.quorate.transport;
    requires transitive tools.jackson.databind;
    requires tools.jackson.dataformat.toml;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.jctools.core;
    requires org.slf4j;

    exports dev.quorate.entity;
    exports dev.quorate.node;
    exports dev.quorate.node.config;
    exports dev.quorate.node.coordination;
    exports dev.quorate.node.directory;
    exports dev.quorate.node.identity;
    exports dev.quorate.entity.wire to
            tools.jackson.databind,
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.rows;
    exports dev.quorate.node.boundary to
            dev.quorate.entities;
    exports dev.quorate.node.address to
            dev.quorate.admin,
            quorate.app;
    exports dev.quorate.node.archive to
            tools.jackson.databind,
            dev.quorate.admin,
            dev.quorate.entities,
            quorate.app;
    exports dev.quorate.node.backup to
            dev.quorate.admin,
            dev.quorate.entities;
    exports dev.quorate.node.standby to
            dev.quorate.admin;
    exports dev.quorate.node.call to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.listener,
            dev.quorate.sim;
    exports dev.quorate.node.call.body to
            dev.quorate.entities;
    exports dev.quorate.node.call.view to
            dev.quorate.kv;
    exports dev.quorate.node.changes to
            dev.quorate.admin,
            dev.quorate.rows;
    exports dev.quorate.node.formation to
            quorate.app;
    exports dev.quorate.node.health to
            tools.jackson.databind,
            dev.quorate.admin,
            quorate.app;
    exports dev.quorate.node.json to
            dev.quorate.admin,
            dev.quorate.entities;
    exports dev.quorate.node.memory to
            dev.quorate.listener,
            dev.quorate.rows,
            dev.quorate.sim;
    exports dev.quorate.node.objects to
            dev.quorate.admin,
            dev.quorate.entities,
            dev.quorate.s3,
            quorate.app;
    exports dev.quorate.node.query to
            dev.quorate.sim;
    exports dev.quorate.node.recovery to
            dev.quorate.entities,
            dev.quorate.rows,
            quorate.app;
    exports dev.quorate.node.remote to
            dev.quorate.kv,
            dev.quorate.listener,
            dev.quorate.sim;
    exports dev.quorate.node.transaction to
            dev.quorate.entities,
            dev.quorate.kv,
            dev.quorate.rows,
            dev.quorate.sim;

    uses dev.quorate.internal.backups.feed.ChangeDecoder;
    uses dev.quorate.internal.backups.objects.BucketProvider;
    uses dev.quorate.internal.node.runtime.StartCheck;

    provides dev.quorate.internal.node.runtime.StartCheck with
            dev.quorate.internal.backups.standby.SealCheck.Starter;
}
