package dev.quorate.admin.http;

import com.fasterxml.jackson.annotation.JsonValue;
import io.helidon.http.Method;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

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

    /// What only operators may read.
    private static final List<String> DETAILS =
            List.of(AdminRoutes.SLOW_LOG, AdminRoutes.DIAGNOSTICS);

    private static final Pattern OPERATIONS =
            Pattern.compile(
                    "/v1/groups/[^/]+/(abort|split|merge|take|cancel|transfer)"
                            + "|/v1/nodes/[^/]+/(leave|stay|label|drain|undrain)"
                            + "|/v1/checks/start"
                            + "|/v1/placement/(plan|automatic|constraints)"
                            + "|/v1/backups/(take|archive|stop|cancel)");

    /// The role that a request needs.
    static AdminRole requiredFor(Method method, String path) {
        if (method.equals(Method.GET) || method.equals(Method.HEAD)) {
            return DETAILS.contains(path) ? OPERATOR : VIEWER;
        }
        return OPERATIONS.matcher(path).matches() ? OPERATOR : ADMIN;
    }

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
