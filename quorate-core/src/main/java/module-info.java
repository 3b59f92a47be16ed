import org.jspecify.annotations.NullMarked;

/// The deterministic core: it uses no threads, clocks, files or sockets.
@NullMarked
module dev.quorate.core {
    requires static transitive org.jspecify;

    exports dev.quorate.api;
    exports dev.quorate.backup;
    exports dev.quorate.check;
    exports dev.quorate.coordination;
    exports dev.quorate.core;
    exports dev.quorate.enrolment;
    exports dev.quorate.feed;
    exports dev.quorate.lane;
    exports dev.quorate.metadata;
    exports dev.quorate.metadata.rules;
    exports dev.quorate.placement;
    exports dev.quorate.raft;
    exports dev.quorate.recovery;
    exports dev.quorate.service;
    exports dev.quorate.session;
    exports dev.quorate.shard;
    exports dev.quorate.swim;
    exports dev.quorate.types;
    exports dev.quorate.wire;
}
