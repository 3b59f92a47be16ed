package dev.quorate.internal.admin.http;

import static dev.quorate.internal.admin.http.AdminRole.ADMIN;
import static dev.quorate.internal.admin.http.AdminRole.OPERATOR;
import static dev.quorate.internal.admin.http.AdminRole.VIEWER;
import static dev.quorate.internal.admin.http.AdminRoute.get;
import static dev.quorate.internal.admin.http.AdminRoute.post;

import dev.quorate.internal.admin.doctor.Examination;
import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminRequests.CaSource;
import dev.quorate.internal.admin.http.AdminRequests.CheckSelection;
import dev.quorate.internal.admin.http.AdminRequests.GroupConditions;
import dev.quorate.internal.admin.http.AdminRequests.KeyRevocation;
import dev.quorate.internal.admin.http.AdminRequests.MergeTarget;
import dev.quorate.internal.admin.http.AdminRequests.MoveRange;
import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRequests.NodeLabels;
import dev.quorate.internal.admin.http.AdminRequests.NodeRemoval;
import dev.quorate.internal.admin.http.AdminRequests.PlanShifts;
import dev.quorate.internal.admin.http.AdminRequests.RebalanceMode;
import dev.quorate.internal.admin.http.AdminRequests.RepairSelection;
import dev.quorate.internal.admin.http.AdminRequests.RestoreSource;
import dev.quorate.internal.admin.http.AdminRequests.TokenRevocation;
import dev.quorate.internal.admin.http.AdminRequests.TokenValidity;
import dev.quorate.internal.admin.http.AdminRequests.UpgradeMode;
import dev.quorate.internal.admin.http.AdminRequests.UserDetails;
import dev.quorate.internal.admin.http.AdminRoute.Trait;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.SecurityDocument.NewToken;
import dev.quorate.internal.backups.jobs.BackupProgress;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The routes of the admin interface, one constant each. The server's routing, the role check,
/// [AdminClient] and the OpenAPI document derive from them.
public final class AdminApi {
    public static final AdminRoute<NoFields, AdminRoutes.Ready> HEALTH =
            get("/health", VIEWER, AdminRoutes.Ready.class, "Readiness, as /health/ready")
                    .with(Trait.OPEN, Trait.PROBE);
    public static final AdminRoute<NoFields, AdminRoutes.Ready> READY =
            get(
                            "/health/ready",
                            VIEWER,
                            AdminRoutes.Ready.class,
                            "Whether the node should get requests: 200, or 503 with the cause")
                    .with(Trait.OPEN, Trait.PROBE);
    public static final AdminRoute<NoFields, AdminRoutes.Active> ACTIVE =
            get(
                            "/health/active",
                            VIEWER,
                            AdminRoutes.Active.class,
                            "Whether the node is ready and its cluster is open: 200, or 503 with"
                                    + " the role")
                    .with(Trait.OPEN, Trait.PROBE);
    public static final AdminRoute<NoFields, AdminRoutes.Live> LIVE =
            get(
                            "/health/live",
                            VIEWER,
                            AdminRoutes.Live.class,
                            "Whether the process works: 200, or 503 if it must be restarted")
                    .with(Trait.OPEN, Trait.PROBE);
    public static final AdminRoute<NoFields, AdminRoutes.SafeToStop> SAFE_TO_STOP =
            get(
                            "/health/safe-to-stop",
                            VIEWER,
                            AdminRoutes.SafeToStop.class,
                            "Whether every group keeps a majority if the node stops now: 200, or"
                                    + " 503 with the cause")
                    .with(Trait.OPEN, Trait.PROBE);

    public static final AdminRoute<NoFields, String> METRICS =
            get("/metrics", VIEWER, String.class, "Metrics in the text format of Prometheus")
                    .with(Trait.OPEN);
    public static final AdminRoute<NoFields, String> OPEN_API =
            get("/openapi.json", VIEWER, String.class, "This document");
    public static final AdminRoute<NoFields, NodeReport> STATUS =
            get(
                            "/v1/status",
                            VIEWER,
                            NodeReport.class,
                            "State of the node, for people and commands")
                    .parameter(
                            AdminAccess.REDACT,
                            "query",
                            "string",
                            "hides users' data from any role");
    public static final AdminRoute<NoFields, ClusterInfo> CLUSTER_INFO =
            get(
                            "/v1/cluster-info",
                            VIEWER,
                            ClusterInfo.class,
                            "State of the node and its cluster, for programs")
                    .parameter(
                            AdminAccess.REDACT,
                            "query",
                            "string",
                            "hides users' data from any role");
    public static final AdminRoute<NoFields, ProblemsDocument> PROBLEMS =
            get(
                    "/v1/problems",
                    VIEWER,
                    ProblemsDocument.class,
                    "Problems of the whole cluster, with remedies");
    public static final AdminRoute<NoFields, EventsService.EventsDocument> EVENTS =
            get(
                            "/v1/events",
                            VIEWER,
                            EventsService.EventsDocument.class,
                            "Latest elections, changes of nodes and problems of the whole cluster")
                    .parameter(
                            "limit",
                            "query",
                            "integer",
                            "number of events, at most 1000; 200 if absent");

    public static final AdminRoute<NoFields, EventsService.EventsDocument> OWN_EVENTS =
            get(
                            "/v1/events/own",
                            VIEWER,
                            EventsService.EventsDocument.class,
                            "Latest events that the node has recorded itself")
                    .parameter(
                            "limit",
                            "query",
                            "integer",
                            "number of events, at most 1000; 200 if absent");

    public static final AdminRoute<NoFields, Examination> DOCTOR =
            get(
                    "/v1/doctor",
                    OPERATOR,
                    Examination.class,
                    "Measures the node's disk, limits and paths to the other nodes; takes some"
                            + " seconds");

    public static final AdminRoute<NoFields, VShardsDocument> VSHARDS =
            get("/v1/vshards", VIEWER, VShardsDocument.class, "Group of each vShard");
    public static final AdminRoute<NoFields, TransactionsDocument> TRANSACTIONS =
            get(
                    "/v1/transactions",
                    VIEWER,
                    TransactionsDocument.class,
                    "Locks, waiting requests and unfinished transactions of the whole cluster");

    public static final AdminRoute<NoFields, QueriesService.QueriesDocument> QUERIES =
            get(
                    "/v1/queries",
                    VIEWER,
                    QueriesService.QueriesDocument.class,
                    "Running queries over many vShards, on all nodes");
    public static final AdminRoute<AdminRequests.QuerySelection, QueriesService.QueriesDocument>
            QUERY_CANCEL =
                    post(
                            "/v1/queries/cancel",
                            OPERATOR,
                            AdminRequests.QuerySelection.class,
                            QueriesService.QueriesDocument.class,
                            "Cancels a query");
    public static final AdminRoute<NoFields, EntitiesService.EntitiesDocument> ENTITIES =
            get(
                    "/v1/entities",
                    VIEWER,
                    EntitiesService.EntitiesDocument.class,
                    "Number and size of the entities of each type");
    public static final AdminRoute<AdminRequests.EntitySelection, EntitiesService.EntityDocument>
            ENTITY_SHOW =
                    post(
                            "/v1/entities/show",
                            ADMIN,
                            AdminRequests.EntitySelection.class,
                            EntitiesService.EntityDocument.class,
                            "Reads one entity");
    public static final AdminRoute<AdminRequests.EntityListing, RepairService.PageDocument>
            ENTITIES_LIST =
                    post(
                                    "/v1/entities/list",
                                    ADMIN,
                                    AdminRequests.EntityListing.class,
                                    RepairService.PageDocument.class,
                                    "Lists a page of the entities of a type")
                            .with(Trait.HAS_DATA);
    public static final AdminRoute<AdminRequests.EntityPatches, RepairService.PatchesDocument>
            ENTITIES_PATCH =
                    post(
                                    "/v1/entities/patch",
                                    ADMIN,
                                    AdminRequests.EntityPatches.class,
                                    RepairService.PatchesDocument.class,
                                    "Changes the values of entities without their handlers")
                            .with(Trait.HAS_DATA);
    public static final AdminRoute<AdminRequests.ErasureStep, ErasureService.ErasedDocument>
            ENTITIES_ERASE =
                    post(
                                    "/v1/entities/erase",
                                    ADMIN,
                                    AdminRequests.ErasureStep.class,
                                    ErasureService.ErasedDocument.class,
                                    "Erases entities in some vShards; repeat passes over all until"
                                            + " two in a row find nothing")
                            .with(Trait.HAS_DATA);
    public static final AdminRoute<NoFields, ErasureService.PurgeDocument> PURGE =
            post(
                    "/v1/purge",
                    ADMIN,
                    ErasureService.PurgeDocument.class,
                    "Begins to remove erased data from the files of this node");
    public static final AdminRoute<NoFields, ErasureService.PurgeDocument> PURGE_STATUS =
            get(
                    "/v1/purge",
                    VIEWER,
                    ErasureService.PurgeDocument.class,
                    "The last purge of this node");
    public static final AdminRoute<AdminRequests.EntitySelection, EntitiesService.DeletedDocument>
            ENTITY_DELETE =
                    post(
                            "/v1/entities/delete",
                            ADMIN,
                            AdminRequests.EntitySelection.class,
                            EntitiesService.DeletedDocument.class,
                            "Removes one entity without its handlers");
    public static final AdminRoute<
                    AdminRequests.EntityTypeSelection, EntitiesService.DeletedDocument>
            ENTITIES_DELETE =
                    post(
                            "/v1/entities/delete-retired",
                            ADMIN,
                            AdminRequests.EntityTypeSelection.class,
                            EntitiesService.DeletedDocument.class,
                            "Removes some entities of a retired type; repeat it until none is"
                                    + " left");
    public static final AdminRoute<
                    AdminRequests.EntityTypeSelection, EntitiesService.FailedTimersDocument>
            FAILED_TIMERS =
                    post(
                            "/v1/entities/failed-timers",
                            ADMIN,
                            AdminRequests.EntityTypeSelection.class,
                            EntitiesService.FailedTimersDocument.class,
                            "Lists the timers of a type that fail");

    public static final AdminRoute<NoFields, OutboxService.OutboxDocument> OUTBOX =
            get(
                    "/v1/outbox",
                    VIEWER,
                    OutboxService.OutboxDocument.class,
                    "Backlog of messages and tasks, and the oldest ones that fail");
    public static final AdminRoute<AdminRequests.OutboxSelection, OutboxService.ItemsDocument>
            OUTBOX_ITEMS =
                    post(
                            "/v1/outbox/items",
                            ADMIN,
                            AdminRequests.OutboxSelection.class,
                            OutboxService.ItemsDocument.class,
                            "Lists tasks, queues of messages, and items that are kept aside");
    public static final AdminRoute<AdminRequests.OutboxItemSelection, OutboxService.ChangedDocument>
            OUTBOX_RETRY =
                    post(
                            "/v1/outbox/retry",
                            ADMIN,
                            AdminRequests.OutboxItemSelection.class,
                            OutboxService.ChangedDocument.class,
                            "Tries an item again now");
    public static final AdminRoute<AdminRequests.OutboxItemSelection, OutboxService.ChangedDocument>
            OUTBOX_DROP =
                    post(
                            "/v1/outbox/drop",
                            ADMIN,
                            AdminRequests.OutboxItemSelection.class,
                            OutboxService.ChangedDocument.class,
                            "Removes an item; of a queue that fails, its first message");
    public static final AdminRoute<NoFields, OutboxService.ChangedDocument> OUTBOX_RESUME =
            post(
                    "/v1/outbox/resume",
                    ADMIN,
                    NoFields.class,
                    OutboxService.ChangedDocument.class,
                    "Lets tasks run after a restore or recovery");
    public static final AdminRoute<AdminRequests.OutboxBulk, OutboxService.BulkDocument>
            OUTBOX_RETRY_ALL =
                    post(
                            "/v1/outbox/retry-all",
                            ADMIN,
                            AdminRequests.OutboxBulk.class,
                            OutboxService.BulkDocument.class,
                            "Tries many failing items again now, except parked tasks");
    public static final AdminRoute<AdminRequests.OutboxBulk, OutboxService.BulkDocument>
            OUTBOX_DROP_ALL =
                    post(
                            "/v1/outbox/drop-all",
                            ADMIN,
                            AdminRequests.OutboxBulk.class,
                            OutboxService.BulkDocument.class,
                            "Removes many items");
    public static final AdminRoute<AdminRequests.TaskClass, OutboxService.ChangedDocument>
            OUTBOX_PAUSE_CLASS =
                    post(
                            "/v1/outbox/pause-class",
                            ADMIN,
                            AdminRequests.TaskClass.class,
                            OutboxService.ChangedDocument.class,
                            "Lets no further task of a class begin");
    public static final AdminRoute<AdminRequests.TaskClass, OutboxService.ChangedDocument>
            OUTBOX_RESUME_CLASS =
                    post(
                            "/v1/outbox/resume-class",
                            ADMIN,
                            AdminRequests.TaskClass.class,
                            OutboxService.ChangedDocument.class,
                            "Lets the tasks of a paused class run");

    public static final AdminRoute<NoFields, LocksService.LocksDocument> LOCKS =
            get(
                            "/v1/locks",
                            VIEWER,
                            LocksService.LocksDocument.class,
                            "Holders and waiters of locks and elections, announcements and timed"
                                    + " locks")
                    .parameter(
                            "name", "query", "string", "only this name; needs the role operator");

    public static final AdminRoute<NoFields, HistoryDocument> HISTORY =
            get(
                            "/v1/history",
                            VIEWER,
                            HistoryDocument.class,
                            "Rates and latencies of all nodes in the last hour")
                    .parameter(
                            "after",
                            "query",
                            "integer",
                            "only later steps; in seconds since the Unix epoch");
    public static final AdminRoute<NoFields, ClusterBackupsService.ClusterBackups> CLUSTER_BACKUPS =
            get(
                    "/v1/backups/cluster",
                    VIEWER,
                    ClusterBackupsService.ClusterBackups.class,
                    "Last backup, schedule and archive of the cluster, and the jobs of all nodes");

    public static final AdminRoute<NoFields, SlowLogDocument> SLOW_LOG =
            get(
                    "/v1/slowlog",
                    OPERATOR,
                    SlowLogDocument.class,
                    "Slow commands of Redis clients and slow handlers, with keys and values");
    public static final AdminRoute<NoFields, DiagnosticsDocument> DIAGNOSTICS =
            get(
                    "/v1/diagnostics",
                    OPERATOR,
                    DiagnosticsDocument.class,
                    "For bug reports: versions, settings, files, threads, end of the log");

    public static final AdminRoute<NoFields, NodesDocument> NODES =
            get("/v1/nodes", VIEWER, NodesDocument.class, "Nodes of the cluster")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<NoFields, Done> NODE_LEAVE =
            post(
                    "/v1/nodes/{node}/leave",
                    OPERATOR,
                    NoFields.class,
                    Done.class,
                    "Lets a node leave: its replicas move to other nodes");
    public static final AdminRoute<NoFields, Done> NODE_STAY =
            post("/v1/nodes/{node}/stay", OPERATOR, NoFields.class, Done.class, "Cancels a leave");
    public static final AdminRoute<NoFields, Done> NODE_DRAIN =
            post(
                    "/v1/nodes/{node}/drain",
                    OPERATOR,
                    NoFields.class,
                    Done.class,
                    "Hands over the leaderships of a node, which keeps running");
    public static final AdminRoute<NoFields, Done> NODE_UNDRAIN =
            post(
                    "/v1/nodes/{node}/undrain",
                    OPERATOR,
                    NoFields.class,
                    Done.class,
                    "Lets a drained node lead groups again");
    public static final AdminRoute<NodeLabels, Done> NODE_LABEL =
            post(
                    "/v1/nodes/{node}/label",
                    OPERATOR,
                    NodeLabels.class,
                    Done.class,
                    "Changes labels of a node, by which replicas are spread");
    public static final AdminRoute<NodeRemoval, Done> NODE_REMOVE =
            post(
                    "/v1/nodes/{node}/remove",
                    ADMIN,
                    NodeRemoval.class,
                    Done.class,
                    "Removes a node that will not return, and revokes its key");

    public static final AdminRoute<NoFields, GroupsDocument> GROUPS =
            get("/v1/groups", VIEWER, GroupsDocument.class, "Groups of data, and moves of vShards")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<NoFields, ActionResult> GROUP_TRANSFER =
            post(
                            "/v1/groups/{group}/transfer",
                            OPERATOR,
                            ActionResult.class,
                            "Transfers the leadership of a group")
                    .with(Trait.OPEN_LOCALLY)
                    .parameter(
                            "to",
                            "query",
                            "integer",
                            "the new leader; absent for the most suitable one")
                    .parameter(AdminRoutes.ACTION_HEADER, "header", "string", "any value");
    public static final AdminRoute<NoFields, Done> GROUP_SPLIT =
            post(
                    "/v1/groups/{group}/split",
                    OPERATOR,
                    Done.class,
                    "Moves half of a group's vShards to a new group");
    public static final AdminRoute<NoFields, Done> GROUP_ABORT =
            post(
                    "/v1/groups/{group}/abort",
                    OPERATOR,
                    Done.class,
                    "Aborts the move of one of the group's replicas to another node");
    public static final AdminRoute<MergeTarget, Done> GROUP_MERGE =
            post(
                    "/v1/groups/{group}/merge",
                    OPERATOR,
                    MergeTarget.class,
                    Done.class,
                    "Moves all vShards of a group to another one, and removes the group");
    public static final AdminRoute<MoveRange, Done> GROUP_TAKE =
            post(
                    "/v1/groups/{group}/take",
                    OPERATOR,
                    MoveRange.class,
                    Done.class,
                    "Moves vShards to the group");
    public static final AdminRoute<MoveRange, Done> GROUP_CANCEL =
            post(
                    "/v1/groups/{group}/cancel",
                    OPERATOR,
                    MoveRange.class,
                    Done.class,
                    "Cancels moves to the group that are not decided yet");

    public static final AdminRoute<NoFields, PlanDocument> PLAN =
            get(
                    "/v1/placement/plan",
                    VIEWER,
                    PlanDocument.class,
                    "VShards that would move to even out the load");
    public static final AdminRoute<PlanShifts, Done> PLAN_APPLY =
            post(
                            "/v1/placement/plan",
                            OPERATOR,
                            PlanShifts.class,
                            Done.class,
                            "Carries out a plan as read")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<GroupConditions, Done> CONSTRAIN =
            post(
                            "/v1/placement/constraints",
                            OPERATOR,
                            GroupConditions.class,
                            Done.class,
                            "Chooses the nodes of groups by their labels")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<AdminRequests.LeaderConditions, Done> PREFER_LEADERS =
            post(
                            "/v1/placement/leaders",
                            OPERATOR,
                            AdminRequests.LeaderConditions.class,
                            Done.class,
                            "Chooses the nodes that lead by their labels")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<AdminRequests.ReplicaCount, Done> REPLICAS =
            post(
                            "/v1/placement/replicas",
                            OPERATOR,
                            AdminRequests.ReplicaCount.class,
                            Done.class,
                            "Sets the replication factor")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<RebalanceMode, Done> REBALANCE_MODE =
            post(
                            "/v1/placement/automatic",
                            OPERATOR,
                            RebalanceMode.class,
                            Done.class,
                            "Lets the cluster move vShards automatically, or not")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<AdminRequests.WantedLayout, Done> LAYOUT =
            post(
                            "/v1/placement/layout",
                            OPERATOR,
                            AdminRequests.WantedLayout.class,
                            Done.class,
                            "Moves all vShards to one group, or spreads them")
                    .with(Trait.NEEDS_BODY);
    public static final AdminRoute<NoFields, DecisionsDocument> DECISIONS =
            get(
                    "/v1/placement/decisions",
                    VIEWER,
                    DecisionsDocument.class,
                    "Latest decisions about groups, vShards and nodes, with causes");
    public static final AdminRoute<NoFields, WhatIfDocument> WHAT_IF =
            get(
                            "/v1/placement/what-if",
                            VIEWER,
                            WhatIfDocument.class,
                            "What the loss of a node or zone would cause")
                    .parameter("decommission", "query", "string", "A node")
                    .parameter("lose-zone", "query", "string", "A zone");

    public static final AdminRoute<NoFields, BackupProgress> BACKUPS =
            get(
                            "/v1/backups",
                            VIEWER,
                            BackupProgress.class,
                            "Progress of the node's last backup or restore, and of its archive of"
                                    + " changes")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<BackupTarget, Done> BACKUP_TAKE =
            post(
                    "/v1/backups/take",
                    OPERATOR,
                    BackupTarget.class,
                    Done.class,
                    "Begins to write a backup on the node's machine");
    public static final AdminRoute<BackupTarget, Done> ARCHIVE_START =
            post(
                    "/v1/backups/archive",
                    OPERATOR,
                    BackupTarget.class,
                    Done.class,
                    "Begins to archive all changes, and to write a backup");
    public static final AdminRoute<BackupTarget, Done> ARCHIVE_STOP =
            post(
                    "/v1/backups/stop",
                    OPERATOR,
                    BackupTarget.class,
                    Done.class,
                    "Ends the archive of changes and the schedule of backups");
    public static final AdminRoute<NoFields, Done> BACKUP_CANCEL =
            post(
                    "/v1/backups/cancel",
                    OPERATOR,
                    Done.class,
                    "Ends the backup that a node is writing");
    public static final AdminRoute<NoFields, Done> RESTORE_CANCEL =
            post(
                    "/v1/backups/cancel-restore",
                    ADMIN,
                    Done.class,
                    "Ends the incomplete restore of the cluster");
    public static final AdminRoute<RestoreSource, Done> RESTORE =
            post(
                            "/v1/backups/restore",
                            ADMIN,
                            RestoreSource.class,
                            Done.class,
                            "Begins to load a backup, or the state of a moment, into a cluster"
                                    + " without keys")
                    .with(Trait.GIVES_ACCESS);

    public static final AdminRoute<NoFields, StandbyService.StandbyDocument> STANDBY =
            get(
                    "/v1/standby",
                    VIEWER,
                    StandbyService.StandbyDocument.class,
                    "Role of the cluster, and the progress of a standby or a hand-over");
    public static final AdminRoute<StandbyService.FollowRequest, Done> STANDBY_FOLLOW =
            post(
                            "/v1/standby/follow",
                            ADMIN,
                            StandbyService.FollowRequest.class,
                            Done.class,
                            "Begins to make an empty cluster the standby of an archive")
                    .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<StandbyService.PromoteRequest, Done> STANDBY_PROMOTE =
            post(
                            "/v1/standby/promote",
                            ADMIN,
                            StandbyService.PromoteRequest.class,
                            Done.class,
                            "Begins to open a standby to clients")
                    .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<StandbyService.HandOverRequest, Done> STANDBY_HAND_OVER =
            post(
                            "/v1/standby/hand-over",
                            ADMIN,
                            StandbyService.HandOverRequest.class,
                            Done.class,
                            "Begins to close a cluster in favor of its standby, or to reopen it")
                    .with(Trait.NEEDS_BODY);

    public static final AdminRoute<NoFields, UsersService.UsersDocument> USERS =
            get(
                            "/v1/users",
                            VIEWER,
                            UsersService.UsersDocument.class,
                            "Users of the admin interfaces")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<UserDetails, UsersService.NewUser> USER_ADD =
            post(
                            "/v1/users",
                            ADMIN,
                            UserDetails.class,
                            UsersService.NewUser.class,
                            "Adds a user; the reply has the token, which cannot be shown again")
                    .with(Trait.TRAILING_SLASH, Trait.GIVES_ACCESS);
    public static final AdminRoute<NoFields, Done> USER_REMOVE =
            post("/v1/users/{name}/remove", ADMIN, Done.class, "Removes a user")
                    .with(Trait.GIVES_ACCESS);

    public static final AdminRoute<AdminRequests.RedisUserName, Done> REDIS_USER_REMOVE =
            post(
                            "/v1/redis-users/remove",
                            ADMIN,
                            AdminRequests.RedisUserName.class,
                            Done.class,
                            "Removes a Redis user")
                    .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<AdminRequests.DefaultUserReset, UsersService.ResetUser>
            DEFAULT_USER_RESET =
                    post(
                                    "/v1/redis-users/reset-default",
                                    ADMIN,
                                    AdminRequests.DefaultUserReset.class,
                                    UsersService.ResetUser.class,
                                    "Enables the Redis user default, with the password of"
                                            + " redis.password-file or a new one")
                            .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<NoFields, Done> USERS_CONFIRM =
            post(
                            "/v1/users/confirm",
                            ADMIN,
                            Done.class,
                            "Confirms the users that a recovery has kept")
                    .with(Trait.GIVES_ACCESS);

    public static final AdminRoute<NoFields, SecurityDocument> SECURITY =
            get(
                            "/v1/security",
                            VIEWER,
                            SecurityDocument.class,
                            "Certificates of the nodes, and join tokens")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<NoFields, Done> CERTIFICATE_RENEW =
            post(
                    "/v1/security/renew",
                    ADMIN,
                    NoFields.class,
                    Done.class,
                    "Renews the node's certificate");
    public static final AdminRoute<NoFields, Done> KEY_ROTATE =
            post(
                    "/v1/security/rotate-key",
                    ADMIN,
                    NoFields.class,
                    Done.class,
                    "Replaces the node's key");
    public static final AdminRoute<CaSource, Done> CA_STAGE =
            post(
                            "/v1/security/ca/stage",
                            ADMIN,
                            CaSource.class,
                            Done.class,
                            "Begins to replace the CA")
                    .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<NoFields, Done> CA_FINALIZE =
            post(
                    "/v1/security/ca/finalize",
                    ADMIN,
                    NoFields.class,
                    Done.class,
                    "Ends the replacement: the old CA is not trusted any more");
    public static final AdminRoute<NoFields, Done> CA_ABANDON =
            post(
                    "/v1/security/ca/abandon",
                    ADMIN,
                    NoFields.class,
                    Done.class,
                    "Cancels the replacement");
    public static final AdminRoute<KeyRevocation, Done> KEY_REVOKE =
            post(
                    "/v1/security/revoke",
                    ADMIN,
                    KeyRevocation.class,
                    Done.class,
                    "Revokes the key of a node permanently");
    public static final AdminRoute<TokenValidity, NewToken> TOKEN_CREATE =
            post(
                            "/v1/security/tokens",
                            ADMIN,
                            TokenValidity.class,
                            NewToken.class,
                            "Creates a join token, which admits one node")
                    .with(Trait.GIVES_ACCESS);
    public static final AdminRoute<TokenRevocation, Done> TOKEN_REVOKE =
            post(
                    "/v1/security/tokens/revoke",
                    ADMIN,
                    TokenRevocation.class,
                    Done.class,
                    "Revokes a join token");

    public static final AdminRoute<NoFields, ChecksDocument> CHECKS =
            get(
                            "/v1/checks",
                            VIEWER,
                            ChecksDocument.class,
                            "Results of the comparisons and repairs of replicas")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<CheckSelection, ChecksDocument> CHECK_START =
            post(
                    "/v1/checks/start",
                    OPERATOR,
                    CheckSelection.class,
                    ChecksDocument.class,
                    "Starts to compare the replicas of some groups, or of all");
    public static final AdminRoute<RepairSelection, ChecksDocument> CHECK_REPAIR =
            post(
                    "/v1/checks/repair",
                    ADMIN,
                    RepairSelection.class,
                    ChecksDocument.class,
                    "Starts to rebuild the replicas of groups from those of one node");

    public static final AdminRoute<NoFields, UpgradeService.UpgradeDocument> UPGRADE =
            get(
                            "/v1/upgrade",
                            VIEWER,
                            UpgradeService.UpgradeDocument.class,
                            "Rolling upgrade: versions of cluster and nodes")
                    .with(Trait.TRAILING_SLASH);
    public static final AdminRoute<NoFields, Done> UPGRADE_FINALIZE =
            post("/v1/upgrade/finalize", ADMIN, Done.class, "Finalizes a rolling upgrade");
    public static final AdminRoute<UpgradeMode, Done> UPGRADE_MODE =
            post(
                    "/v1/upgrade/mode",
                    ADMIN,
                    UpgradeMode.class,
                    Done.class,
                    "Decides who finalizes upgrades");

    /// The constants above, by path and method.
    static final List<AdminRoute<?, ?>> ALL = constants();

    private AdminApi() {}

    /// The route of a request; null if there is none.
    static @Nullable AdminRoute<?, ?> find(String method, String path) {
        for (AdminRoute<?, ?> route : ALL) {
            if (route.method().equals(method) && route.matches(path)) {
                return route;
            }
        }
        return null;
    }

    private static List<AdminRoute<?, ?>> constants() {
        List<AdminRoute<?, ?>> routes = new ArrayList<>();
        for (Field field : AdminApi.class.getDeclaredFields()) {
            if (field.getType() == AdminRoute.class) {
                try {
                    routes.add(
                            (AdminRoute<?, ?>)
                                    Objects.requireNonNull(
                                            field.get(null),
                                            field.getName() + " must be declared before ALL"));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("cannot read the route " + field.getName(), e);
                }
            }
        }
        routes.sort(Comparator.comparing(route -> route.path() + " " + route.method()));
        return List.copyOf(routes);
    }
}
