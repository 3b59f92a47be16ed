package dev.quorate.internal.admin.http;

import dev.quorate.internal.backups.jobs.RestorePoint;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.entity.wire.OutboxFilter;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.node.config.TimeText;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonDeserialize;

/// The bodies of requests to the admin interface. A field that is absent is null; the handler
/// refuses a request without a required one.
public final class AdminRequests {
    private AdminRequests() {}

    /// Describes a field in the OpenAPI document.
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.METHOD)
    public @interface Doc {
        /// The description.
        String value();

        /// Whether a request must have the field.
        boolean required() default false;

        /// The allowed values; empty for any.
        String[] choices() default {};
    }

    /// Body of the routes that need none.
    public record NoFields() {}

    /// Body of [AdminApi#REDIS_USER_REMOVE].
    public record RedisUserName(
            @Doc(value = "as in ACL USERS", required = true) @Nullable String name) {}

    /// Body of [AdminApi#DEFAULT_USER_RESET].
    public record DefaultUserReset(
            @Doc("otherwise the user gets all rights") @Nullable Boolean keepRights) {}

    /// Body of [AdminApi#NODE_LABEL].
    public record NodeLabels(
            @Doc(value = "such as zone; an empty value removes the label", required = true)
                    @Nullable Map<String, String> labels) {}

    /// Body of [AdminApi#NODE_REMOVE].
    public record NodeRemoval(
            @Doc("for the log") @Nullable String reason,
            @Doc("even if a group loses its majority") @Nullable Boolean force) {}

    /// Body of [AdminApi#ENTITIES_DELETE] and [AdminApi#FAILED_TIMERS].
    public record EntityTypeSelection(
            @Doc(value = "name of the type", required = true) @Nullable String type,
            @Doc("timers to list; 100 by default") @Nullable Integer limit) {}

    /// Body of [AdminApi#OUTBOX_ITEMS].
    public record OutboxSelection(
            @Doc("only senders of this type") @Nullable String type,
            @Doc("only senders with this key") @Nullable String key,
            @Doc("only items that fail, or wait for an operator") @Nullable Boolean failing,
            @Doc("items to list; 100 by default") @Nullable Integer limit,
            @Doc("only tasks and messages of this class") @Nullable String what,
            @Doc("only items whose last error contains this text") @Nullable String error,
            @Doc("only items that are kept aside") @Nullable Boolean aside) {
        OutboxFilter filter() {
            return new OutboxFilter(
                    type,
                    key,
                    what,
                    error,
                    Boolean.TRUE.equals(failing),
                    Boolean.TRUE.equals(aside));
        }
    }

    /// Body of [AdminApi#OUTBOX_RETRY_ALL] and [AdminApi#OUTBOX_DROP_ALL].
    public record OutboxBulk(
            @Doc(value = "the items, as they are listed; without a limit", required = true)
                    @Nullable OutboxSelection selection,
            @Doc("`next` of the previous reply; 0 by default") @Nullable Integer from) {}

    /// Body of [AdminApi#OUTBOX_PAUSE_CLASS] and [AdminApi#OUTBOX_RESUME_CLASS].
    public record TaskClass(
            @Doc(value = "simple name of the class", required = true) @Nullable String name) {}

    /// Body of [AdminApi#OUTBOX_RETRY] and [AdminApi#OUTBOX_DROP].
    public record OutboxItemSelection(
            @Doc(value = "type of the sender", required = true) @Nullable String type,
            @Doc(value = "key of the sender", required = true) @Nullable String key,
            @Doc(value = "as listed", required = true) @Nullable String id) {}

    /// Body of [AdminApi#ENTITY_SHOW] and [AdminApi#ENTITY_DELETE].
    public record EntitySelection(
            @Doc(value = "name of its type", required = true) @Nullable String type,
            @Doc(value = "its key", required = true) @Nullable String key,
            @Doc("elements of each collection; 100 by default") @Nullable Integer limit) {}

    /// Body of [AdminApi#ENTITIES_LIST].
    public record EntityListing(
            @Doc(value = "name of the type", required = true) @Nullable String type,
            @Doc("only keys that begin with this") @Nullable String prefix,
            @Doc("conditions such as FIELD=VALUE or FIELD!=VALUE") @Nullable List<String> where,
            @Doc("the \"last\" of the previous page") @Nullable String after) {}

    /// Body of [AdminApi#ENTITIES_ERASE].
    public record ErasureStep(
            @Doc("name of the type; all types by default") @Nullable String type,
            @Doc("the key of an entity") @Nullable String key,
            @Doc("instead of a key, all that begin with this") @Nullable String prefix,
            @Doc("only counts") @Nullable Boolean dryRun,
            @Doc("the \"next\" of the previous step; 0 by default") @Nullable Integer from) {}

    /// Body of [AdminApi#ENTITIES_PATCH].
    public record EntityPatches(
            @Doc(value = "name of the type", required = true) @Nullable String type,
            @Doc("only reports the differences") @Nullable Boolean dryRun,
            @Doc("the JSON Merge Patch of the entities that have none, as text")
                    @Nullable String patch,
            @Doc(value = "the entities", required = true) @Nullable List<EntityPatch> entities) {}

    /// One entity of [EntityPatches].
    public record EntityPatch(
            @Doc(value = "its key", required = true) @Nullable String key,
            @Doc("that it must still have") @Nullable String revision,
            @Doc("its JSON Merge Patch, as text") @Nullable String patch) {}

    /// Body of [AdminApi#QUERY_CANCEL].
    public record QuerySelection(
            @Doc(value = "id of the query", required = true) @Nullable String id) {}

    /// Body of [AdminApi#GROUP_MERGE].
    public record MergeTarget(
            @Doc(value = "group that gets the vShards", required = true)
                    @JsonDeserialize(using = IdFields.GroupField.class)
                    @Nullable Long into) {}

    /// Body of [AdminApi#GROUP_TAKE], [AdminApi#GROUP_CANCEL].
    public record MoveRange(
            @Doc(value = "vShard", required = true) @Nullable Integer first,
            @Doc("last vShard of a range") @Nullable Integer last) {
        int begin() throws IOException {
            if (first == null || first < 0 || first >= VShardId.COUNT) {
                throw new IOException("\"first\" must be a vShard, 0 to 1023.");
            }
            return first;
        }

        int end() throws IOException {
            int end = last == null ? begin() : last;
            if (end < begin() || end >= VShardId.COUNT) {
                throw new IOException("\"last\" must be a vShard, from \"first\" to 1023.");
            }
            return end;
        }
    }

    /// Body of [AdminApi#PLAN_APPLY].
    public record PlanShifts(
            @Doc(value = "those of a plan as read", required = true)
                    List<PlanDocument.Shift> shifts) {
        public PlanShifts {
            shifts = List.copyOf(shifts);
        }
    }

    /// Body of [AdminApi#PREFER_LEADERS].
    public record LeaderConditions(
            @Doc(value = "such as zone=eu; empty for none", required = true)
                    @Nullable String conditions) {
        String text() throws IOException {
            if (conditions == null) {
                throw new IOException(
                        "\"conditions\" is missing; an empty text removes the preference.");
            }
            return conditions;
        }
    }

    /// Body of [AdminApi#REPLICAS].
    public record ReplicaCount(@Doc(value = "of each data group", required = true) int replicas) {}

    /// Body of [AdminApi#CONSTRAIN].
    public record GroupConditions(
            @Doc("missing for all groups") @JsonDeserialize(using = IdFields.GroupField.class)
                    @Nullable Long group,
            @Doc(value = "such as zone=a,b disk!=slow; empty for none", required = true)
                    @Nullable String conditions) {
        String text() throws IOException {
            if (conditions == null) {
                throw new IOException(
                        "\"conditions\" is missing; an empty text removes the constraints.");
            }
            return conditions;
        }
    }

    /// Body of [AdminApi#LAYOUT].
    public record WantedLayout(
            @Doc(
                            value =
                                    "whether all vShards move to one group; otherwise they are"
                                            + " spread",
                            required = true)
                    boolean compact) {}

    /// Body of [AdminApi#REBALANCE_MODE].
    public record RebalanceMode(
            @Doc(value = "whether vShards move by load", required = true) boolean automatic) {}

    /// Body of [AdminApi#BACKUP_TAKE], [AdminApi#ARCHIVE_START], [AdminApi#ARCHIVE_STOP].
    public record BackupTarget(
            @Doc(
                            value =
                                    "absolute path of a directory for backups, or"
                                            + " `s3://bucket/prefix`",
                            required = true)
                    @Nullable String directory,
            @Doc("How many backups remain in the directory after a successful one; all if absent.")
                    @Nullable Integer keep,
            @Doc("A duration such as `6h`: the cluster repeats the backup at this interval.")
                    @Nullable String every,
            @Doc("Absolute path of the file with the keys that encrypt, on the nodes' machines.")
                    @Nullable String keyFile,
            @Doc("Ends an archive although acknowledged writes are not in it.")
                    @Nullable Boolean force) {
        /// A target without `force`.
        public BackupTarget(
                @Nullable String directory,
                @Nullable Integer keep,
                @Nullable String every,
                @Nullable String keyFile) {
            this(directory, keep, every, keyFile, null);
        }

        /// A target without retention or schedule.
        public BackupTarget(@Nullable String directory) {
            this(directory, null, null, null);
        }

        int kept() throws IOException {
            if (keep != null && keep < 1) {
                throw new IOException("\"keep\" must be at least 1.");
            }
            return keep == null ? 0 : keep;
        }

        @Nullable Duration interval() throws IOException {
            Duration interval = every == null ? null : Settings.parseDuration(every);
            if (interval != null && interval.toSeconds() < 1) {
                throw new IOException("\"every\" must be at least a second.");
            }
            return interval;
        }

        TargetAddress address() throws IOException {
            if (directory == null || directory.isBlank()) {
                throw new IOException("\"directory\" is missing.");
            }
            return TargetAddress.parse(directory, keyFile);
        }
    }

    /// Body of [AdminApi#RESTORE].
    public record RestoreSource(
            @Doc(value = "absolute path of the backup, or `s3://bucket/prefix`", required = true)
                    @Nullable String directory,
            @Doc(
                            "A time as `quorate restore --at` takes it, `backup` for only the"
                                + " backup, or `latest` for all archived changes. A directory of"
                                + " backups has the default `latest`.")
                    @Nullable String at,
            @Doc(
                            "Absolute path of the file with the keys of an encrypted backup, on the"
                                    + " node's machine.")
                    @Nullable String keyFile) {
        TargetAddress address() throws IOException {
            return new BackupTarget(directory, null, null, keyFile).address();
        }

        @Nullable RestorePoint point() throws IOException {
            try {
                return switch (at) {
                    case null -> null;
                    case RestorePoint.BACKUP -> new RestorePoint.LastBackup();
                    case RestorePoint.LATEST -> new RestorePoint.Latest();
                    default -> new RestorePoint.At(new TimeText().parse(at));
                };
            } catch (IllegalArgumentException invalid) {
                throw new IOException("\"at\" is no time such as 2026-01-05T14:02:59Z.", invalid);
            }
        }
    }

    /// Body of [AdminApi#USER_ADD].
    public record UserDetails(
            @Doc(value = "letters, digits, dots, hyphens, underscores", required = true)
                    @Nullable String name,
            @Doc(value = "what the user may do", required = true) @Nullable AdminRole role,
            @Doc("subject of a client certificate, instead of a token")
                    @Nullable String certificate) {}

    /// Body of [AdminApi#CA_STAGE].
    public record CaSource(
            @Doc("a new authority's directory; one is created if absent")
                    @Nullable String directory) {}

    /// Body of [AdminApi#KEY_REVOKE].
    public record KeyRevocation(
            @Doc(value = "number of the node", required = true)
                    @JsonDeserialize(using = IdFields.NodeField.class)
                    @Nullable Long node,
            @Doc("for the log") @Nullable String reason,
            @Doc("even if a group loses its majority") @Nullable Boolean force) {}

    /// Body of [AdminApi#TOKEN_CREATE].
    public record TokenValidity(@Doc("validity; one hour if absent") @Nullable Long seconds) {}

    /// Body of [AdminApi#TOKEN_REVOKE].
    public record TokenRevocation(
            @Doc(value = "the first digits of the token's id", required = true)
                    @Nullable String id) {}

    /// Body of [AdminApi#CHECK_START].
    public record CheckSelection(
            @Doc("numbers of the groups") @JsonDeserialize(contentUsing = IdFields.GroupField.class)
                    @Nullable List<Long> groups) {}

    /// Body of [AdminApi#CHECK_REPAIR].
    public record RepairSelection(
            @Doc(value = "numbers of the groups", required = true)
                    @JsonDeserialize(contentUsing = IdFields.GroupField.class)
                    @Nullable List<Long> groups,
            @Doc(value = "node whose replicas are right", required = true)
                    @JsonDeserialize(using = IdFields.NodeField.class)
                    @Nullable Long from) {}

    /// Body of [AdminApi#UPGRADE_MODE].
    public record UpgradeMode(
            @Doc(
                            value = "who finalizes upgrades",
                            required = true,
                            choices = {"auto", "manual"})
                    @Nullable String finalizes) {}
}
