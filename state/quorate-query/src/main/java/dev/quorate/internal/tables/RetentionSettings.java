package dev.quorate.internal.tables;

/// The names of the shared settings of a table's retention.
public record RetentionSettings(String table) {
    /// The time before which points are hidden.
    public String cutoff() {
        return "tables." + table + ".cutoff";
    }

    /// The time before which points are deleted.
    public String deleted() {
        return "tables." + table + ".deleted";
    }
}
