package dev.quorate.internal.admin.http;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/// What a user of the admin interface may do. Each role includes the ones before it.
public enum AdminRole {
    /// Reads everything but users' data.
    VIEWER,
    /// Also reads the slow log, which has keys and values, and the node's log, transfers
    /// leadership, moves vShards, changes groups, lets nodes leave and stay, starts checks, and
    /// takes backups.
    OPERATOR,
    /// Everything: also certificates, join tokens, users, removal of nodes, repair and restore.
    ADMIN;

    /// The name of the role in documents and settings.
    @JsonValue
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether this role includes another one.
    boolean includes(AdminRole other) {
        return compareTo(other) >= 0;
    }
}
