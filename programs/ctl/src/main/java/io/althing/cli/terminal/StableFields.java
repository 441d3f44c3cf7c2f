package io.althing.cli.terminal;

import io.althing.client.admin.AuditEntry;
import io.althing.client.admin.ClusterMember;
import io.althing.client.admin.ConsulKey;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.MemberActivity;
import io.althing.client.admin.MemberStatus;
import io.althing.client.admin.OpenSession;
import io.althing.client.admin.Permission;
import io.althing.client.admin.RedisLock;
import io.althing.client.admin.StateHash;
import io.althing.client.admin.Znode;
import io.althing.client.admin.ZooKeeperSession;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigDrafts;
import io.althing.client.config.ConfigSettings;
import io.althing.client.discovery.ServiceAdmin;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.keys.KeyContention;
import io.althing.client.limits.Limits;
import io.althing.client.limits.Teams;
import io.althing.client.limits.UserUsage;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.MessagingAdmin;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.stack.StackDetails;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackRun;
import io.althing.client.stack.StackSummary;
import io.althing.client.standby.Standbys;
import io.althing.client.tasks.TaskActivity;
import io.althing.client.tasks.TaskState;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.BranchDescription;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionDescription;
import io.althing.client.transaction.TransactionSummary;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lists where the JSON of a record of the SDK differs from the rules of [Json]. Version 1.0 has
/// printed these names, types and units, and scripts depend on them.
///
/// A new record or component needs no entry here.
final class StableFields {
    private static final Duration UNKNOWN_LAG = Duration.ofMillis(-1);

    private StableFields() {}

    static Json apply(Record record, Json json) {
        // Choosing by package first avoids loading the classes of all other records.
        return switch (record.getClass().getPackageName().replace("io.althing.client.", "")) {
            case "admin" -> members(record, locks(record, foreignKeys(record, json)));
            case "config" -> configuration(record, json);
            case "discovery" -> services(record, json);
            case "keys", "transaction" -> transactions(record, json);
            case "limits" -> teams(record, json);
            case "messaging" -> messaging(record, json);
            case "stack" -> stacks(record, json);
            case "standby" -> standbys(record, json).inSnakeCase();
            case "tasks" -> tasks(record, json);
            default -> json;
        };
    }

    private static Json members(Record record, Json json) {
        return switch (record) {
            case ClusterMember member ->
                hexadecimal(json, "", "id").replace("learner", "role", member.isLearner() ? "learner" : "voter");
            case MemberStatus status ->
                hexadecimal(json, "", "id", "clusterId", "leader")
                        .replace(
                                "learner",
                                "role",
                                status.isLeader() ? "leader" : status.isLearner() ? "learner" : "follower")
                        .rename("dbBytes", "dbSize")
                        .rename("dbBytesInUse", "dbSizeInUse")
                        .rename("quotaBytes", "dbSizeQuota");
            case StateHash _ -> hexadecimal(json, "", "member");
            case AuditEntry entry -> hexadecimal(json, "", "member").replace("at", at(entry.at()));
            case MemberActivity.SlowRequest slow ->
                inMicros(json, "took", "queued", "committed", "applied")
                        .replace("at", at(slow.at()))
                        .rename("prefix", "isPrefix");
            case Permission(var kind, var keys, var features) ->
                Json.of("may", kind)
                        .with("key", keys.from())
                        .with("rangeEnd", keys.end())
                        .with("features", features);
            default -> json;
        };
    }

    private static Json locks(Record record, Json json) {
        return switch (record) {
            case HeldResource resource ->
                json.with("permits", resource.permits() > 0 ? resource.permits() : null)
                        .beginWith("kind", "name", "revision", "permits", "holdersTotal", "holders");
            case HeldResource.Holder holder ->
                inEpochMillis(hexadecimal(json, "", "session"), "since")
                        .replace("alone", "shared", !holder.isAlone())
                        .with("value", holder.value().isEmpty() ? null : holder.value())
                        .beginWith("session", "token", "shared", "permits");
            case HeldResource.Waiter _ ->
                inEpochMillis(hexadecimal(json, "", "session"), "since").beginWith("session", "priority", "permits");
            case RedisLock _ -> Json.of("kind", "redis").withAll(inEpochMillis(json, "since", "expiresAt"));
            case OpenSession session -> {
                var queued = session.waitsFor().stream()
                        .map(claim -> Json.from(claim).rename("token", "place"));
                yield inEpochMillis(hexadecimal(json, "", "id"), "since")
                        .rename("id", "session")
                        .replace("ttl", "ttlSeconds", session.ttl().toSeconds())
                        .replace(
                                "lockDelay",
                                "lockDelaySeconds",
                                session.lockDelay().toSeconds())
                        .with("waitsFor", queued.toList());
            }
            default -> json;
        };
    }

    /// Listings do not fetch values, data and ACLs. The commands that fetch them add them again.
    private static Json foreignKeys(Record record, Json json) {
        return switch (record) {
            case ConsulKey key
            when key.isFolder() ->
                Json.of("key", key.key()).with("folder", true).with("session", key.session());
            case ConsulKey key ->
                json.without("value").with("flags", new BigInteger(Long.toUnsignedString(key.flags())));
            case Znode _ -> json.without("data", "acl").inline("stat");
            case Znode.Stat _ ->
                hexadecimal(json, "0x", "czxid", "mzxid", "pzxid", "ephemeralOwner")
                        .rename("created", "ctime")
                        .rename("modified", "mtime")
                        .rename("childCount", "numChildren");
            case Znode.Acl acl -> json.with("permissions", permissionLetters(acl.permissions()));
            case ZooKeeperSession _ -> hexadecimal(json, "0x", "id").rename("id", "session");
            default -> json;
        };
    }

    /// Formats permissions as ZooKeeper's shell does, such as `cdrwa`.
    private static String permissionLetters(int bits) {
        return ((bits & 4) == 0 ? "" : "c")
                + ((bits & 8) == 0 ? "" : "d")
                + ((bits & 1) == 0 ? "" : "r")
                + ((bits & 2) == 0 ? "" : "w")
                + ((bits & 16) == 0 ? "" : "a");
    }

    private static Json configuration(Record record, Json json) {
        return switch (record) {
            case ConfigAdmin.Summary _ -> json.rename("name", "namespace").rename("hasDraft", "draft");
            case ConfigAdmin.Description all ->
                json.replace("releases", "release", all.releases().stream().findFirst());
            case ConfigAdmin.Release _ ->
                inWords(json, "kind").rename("revision", "release").inline("file");
            case ConfigAdmin.Canary _ -> json.inline("rule");
            case ConfigAdmin.ClientState _ -> inWords(json, "status");
            case ConfigDrafts.Draft _ -> json.rename("revision", "draft").inline("file");
            case ConfigDrafts.Review _ -> json.rename("approval", "approved");
            case ConfigSettings settings when settings.parent() == null -> json.with("parent", "");
            default -> json;
        };
    }

    private static Json services(Record record, Json json) {
        return switch (record) {
            case ServiceInstance _ -> json.rename("id", "instance");
            case ServiceAdmin.ServiceSummary _ -> json.rename("name", "service");
            case ServiceAdmin.RegisteredNode _ -> json.rename("name", "node");
            case ServiceAdmin.FailingCheck _ -> json.rename("title", "check");
            case ServiceAdmin.Datacenter _ -> inMicros(json, "roundTrip").rename("name", "datacenter");
            default -> json;
        };
    }

    private static Json transactions(Record record, Json json) {
        return switch (record) {
            case KeyContention.Open _ ->
                json.rename("id", "transaction").rename("lockCount", "locks").inSnakeCase();
            case TransactionSummary summary ->
                target(json, "check", summary.check())
                        .rename("branches", "branchCount")
                        .inline("retryPolicy");
            case TransactionDescription _ -> json.inline("summary");
            case BranchDescription _ -> json.inline("branch");
            case Branch branch -> target(target(json, "forward", branch.forward()), "backward", branch.backward());
            default -> json;
        };
    }

    private static Json target(Json json, String name, @Nullable Target target) {
        if (target == null) {
            return json.with(name, "");
        }
        return json.with(name, target.address())
                .with(name + "Action", target.action())
                .with(name + "Timeout", target.timeout());
    }

    private static Json teams(Record record, Json json) {
        return switch (record) {
            case Limits.Entry entry ->
                Json.of("kind", entry.isRole() ? "role" : "user").withAll(json.without("role"));
            case UserUsage usage -> json.replace("limits", Json.from(usage.limits()));
            case Teams.Summary _ -> json.rename("name", "team");
            case Teams.Details _ ->
                json.rename("name", "team").rename("outdated", "isOutdated").rename("frozen", "isFrozen");
            case Teams.User _ -> json.rename("name", "user");
            case Teams.Area _ -> json.rename("protocol", "isProtocol");
            default -> json;
        };
    }

    private static Json messaging(Record record, Json json) {
        return switch (record) {
            case TopicSettings topic ->
                switch (topic.type()) {
                    case ANY, NORMAL -> json;
                    case ORDERED -> json.with("type", "fifo");
                    case DELAYED -> json.with("type", "delay");
                    case TRANSACTIONAL -> json.with("type", "transaction");
                };
            case MessagingAdmin.TopicState topic ->
                json.rename("queues", "offsets")
                        .inline("settings")
                        .with("messages", topic.messages())
                        .with("bytes", topic.sizeBytes());
            case MessagingAdmin.QueueState _ ->
                json.rename("firstOffset", "first").rename("nextOffset", "next").rename("sizeBytes", "bytes");
            case GroupSettings group ->
                json.rename("ordered", "fifo").replace("maxAttempts", "maxRetries", group.maxAttempts() - 1);
            case MessagingAdmin.GroupState _ -> json.inline("settings");
            case MessagingAdmin.Creation _ -> json.rename("new", "created");
            default -> json;
        };
    }

    private static Json stacks(Record record, Json json) {
        return switch (record) {
            case StackSummary stack ->
                json.with("interrupted", stack.isInterrupted())
                        .replace(
                                "lockExpiry",
                                "lockExpirySeconds",
                                stack.lockExpiry().toSeconds());
            case StackSummary.Version _ -> json.rename("number", "version");
            case StackSummary.Holder lock -> json.replace("lease", "leased", lock.lease() != 0);
            case StackDetails.Event _ -> inWords(json, "kind").rename("kind", "event");
            case StackRun _ -> json.rename("number", "run");
            case StackPlan _ -> json.rename("number", "plan");
            default -> json;
        };
    }

    private static Json standbys(Record record, Json json) {
        return switch (record) {
            case Standbys.Status status ->
                json.replace("primaryUrls", "primary", String.join(",", status.primaryUrls()));
            case Standbys.Progress progress -> json.with("lag", progress.lag().orElse(UNKNOWN_LAG));
            case Standbys.Known known ->
                json.with("clientUrls", String.join(",", known.clientUrls()))
                        .with("lag", known.lag().orElse(UNKNOWN_LAG))
                        .rename("silence", "silent");
            case Standbys.Promoted _ -> json.rename("hasLostNothing", "lostNothing");
            default -> json;
        };
    }

    private static Json tasks(Record record, Json json) {
        return switch (record) {
            case TaskActivity.ReportedCall call ->
                json.rename("callSite", "called_at")
                        .replace("duration", "millis", call.duration().toNanos() / 1e6);
            case TaskActivity.ReportedObject _ ->
                json.rename("callSite", "created_at").rename("sizeBytes", "size");
            case TaskState.Job job ->
                json.rename("codePath", "code_path").replace("ended", "state", job.isEnded() ? "ENDED" : "RUNNING");
            case TaskState.Group group ->
                json.replace(
                        "removed",
                        "state",
                        group.isRemoved() ? "REMOVED" : group.nodes().isEmpty() ? "PENDING" : "PLACED");
            case TaskState.Actor _ ->
                json.rename("className", "class").rename("phase", "state").rename("reason", "last_end");
            default -> json;
        };
    }

    private static Json at(Instant time) {
        return Json.of("at", time).with("atMillis", time.toEpochMilli());
    }

    private static Json hexadecimal(Json json, String prefix, String... names) {
        return json.convert(number -> prefix + Long.toHexString((Long) number), names);
    }

    private static Json inWords(Json json, String name) {
        return json.convert(text -> text.toString().toLowerCase(Locale.ROOT).replace('_', ' '), name);
    }

    private static Json inMicros(Json json, String... names) {
        json.convert(duration -> ((Duration) duration).toNanos() / 1_000, names);
        List.of(names).forEach(name -> json.rename(name, name + "Micros"));
        return json;
    }

    private static Json inEpochMillis(Json json, String... names) {
        json.convert(time -> time instanceof Instant known ? known.toEpochMilli() : Optional.empty(), names);
        List.of(names).forEach(name -> json.rename(name, name + "Millis"));
        return json;
    }
}
