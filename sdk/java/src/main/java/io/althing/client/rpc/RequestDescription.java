package io.althing.client.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;

/// Describes a request in error messages, with names and keys, but never values or passwords.
final class RequestDescription {
    static final String LOGIN = "login as";

    private static final String ID = "id";

    private static final int NAME_CHARS_MAX = 80;
    private static final int NAMES_MAX = 3;

    private static final Map<String, String> WORDS = Map.ofEntries(
            Map.entry("etcdserverpb.KV/Range", "get"),
            Map.entry("etcdserverpb.KV/Put", "put"),
            Map.entry("etcdserverpb.KV/DeleteRange", "delete"),
            Map.entry("etcdserverpb.KV/Txn", "transaction"),
            Map.entry("etcdserverpb.KV/Compact", "compaction"),
            Map.entry("etcdserverpb.Lease/LeaseGrant", "grant of a lease"),
            Map.entry("etcdserverpb.Lease/LeaseRevoke", "end of a lease"),
            Map.entry("etcdserverpb.Lease/LeaseTimeToLive", "read of a lease"),
            Map.entry("etcdserverpb.Auth/Authenticate", LOGIN),
            Map.entry("etcdserverpb.Auth/AuthEnable", "turning auth on"),
            Map.entry("etcdserverpb.Auth/AuthDisable", "turning auth off"),
            Map.entry("etcdserverpb.Auth/UserList", "list of users"),
            Map.entry("etcdserverpb.Auth/UserGet", "read of user"),
            Map.entry("etcdserverpb.Auth/UserAdd", "addition of user"),
            Map.entry("etcdserverpb.Auth/UserDelete", "deletion of user"),
            Map.entry("etcdserverpb.Auth/UserChangePassword", "new password of user"),
            Map.entry("etcdserverpb.Auth/UserGrantRole", "grant of a role to user"),
            Map.entry("etcdserverpb.Auth/UserRevokeRole", "revocation of a role from user"),
            Map.entry("etcdserverpb.Auth/RoleList", "list of roles"),
            Map.entry("etcdserverpb.Auth/RoleGet", "read of role"),
            Map.entry("etcdserverpb.Auth/RoleAdd", "addition of role"),
            Map.entry("etcdserverpb.Auth/RoleDelete", "deletion of role"),
            Map.entry("etcdserverpb.Auth/RoleGrantPermission", "grant of a permission to role"),
            Map.entry("etcdserverpb.Auth/RoleRevokePermission", "revocation of a permission from role"),
            Map.entry("etcdserverpb.Cluster/MemberList", "list of members"),
            Map.entry("etcdserverpb.Cluster/MemberAdd", "addition of a member"),
            Map.entry("etcdserverpb.Cluster/MemberRemove", "removal of a member"),
            Map.entry("etcdserverpb.Cluster/MemberUpdate", "change of a member"),
            Map.entry("etcdserverpb.Cluster/MemberPromote", "promotion of a learner"),
            Map.entry("etcdserverpb.Maintenance/Status", "status of a member"),
            Map.entry("etcdserverpb.Maintenance/Alarm", "request about alarms"),
            Map.entry("etcdserverpb.Maintenance/Defragment", "defragmentation"),
            Map.entry("etcdserverpb.Maintenance/HashKV", "hash of the keys"),
            Map.entry("etcdserverpb.Maintenance/MoveLeader", "move of leadership"),
            Map.entry("etcdserverpb.Maintenance/Snapshot", "snapshot"),
            Map.entry("althing.v1.Members/SkipCommand", "skip of a command"),
            Map.entry("althing.v1.Migrations/List", "list of migrations"),
            Map.entry("althing.v1.Migrations/Begin", "start of migration"),
            Map.entry("althing.v1.Migrations/Claim", "claim of migration"),
            Map.entry("althing.v1.Migrations/Report", "report of migration"),
            Map.entry("althing.v1.Migrations/Move", "request to the follower of migration"),
            Map.entry("althing.v1.Migrations/RecordComparison", "comparison of migration"),
            Map.entry("althing.v1.Migrations/Finish", "end of migration"),
            Map.entry("althing.v1.Migrations/Read", "read for migration"),
            Map.entry("althing.v1.Migrations/Write", "write for migration"),
            Map.entry("althing.v1.Migrations/Changes", "read of the changes of migration"),
            Map.entry("althing.v1.Standbys/Status", "read of the standby's status"),
            Map.entry("althing.v1.Standbys/Promote", "promotion of the standby"),
            Map.entry("althing.v1.Standbys/Rejoin", "request to follow the primary"),
            Map.entry("althing.v1.Standbys/Exchange", "request to the primary"),
            Map.entry("althing.v1.Members/AcceptClockJump", "acceptance of a jump of the clocks"),
            Map.entry("althing.v1.Members/Readiness", "read of a member's readiness"),
            Map.entry("althing.v1.Members/MoveLeader", "transfer of the leadership"),
            Map.entry("althing.v1.Members/Replace", "replacement of a member"),
            Map.entry("althing.v1.Sessions/Open", "opening of a session"),
            Map.entry("althing.v1.Logins/CreateToken", "creation of token"),
            Map.entry("althing.v1.Logins/ListTokens", "list of the tokens of user"),
            Map.entry("althing.v1.Logins/RotateToken", "rotation of token"),
            Map.entry("althing.v1.Logins/RevokeToken", "revocation of token"),
            Map.entry("althing.v1.Logins/ChangePassword", "change of the password"),
            Map.entry("althing.v1.Audit/List", "read of the audit log"),
            Map.entry("althing.v1.Activity/Look", "read of a member's activity"),
            Map.entry("althing.v1.Activity/Load", "read of the load"),
            Map.entry("althing.v1.Activity/Use", "read of the users of"),
            Map.entry("althing.v1.Activity/Space", "read of the used space"),
            Map.entry("althing.v1.Activity/Map", "read of the map of applications"),
            Map.entry("althing.v1.HeldLocks/List", "list of locks"),
            Map.entry("althing.v1.HeldLocks/Release", "release by force of"),
            Map.entry("althing.v1.Changes/List", "list of changes"),
            Map.entry("althing.v1.Changes/Versions", "read of the history of"),
            Map.entry("althing.v1.Changes/Restore", "restore of"),
            Map.entry("althing.v1.Messaging/ListScheduled", "list of delayed messages"),
            Map.entry("althing.v1.Search/Find", "search"),
            Map.entry("althing.v1.Sessions/Close", "end of a session"),
            Map.entry("althing.v1.Sessions/List", "list of sessions"),
            Map.entry("althing.v1.Sessions/Review", "review of what a session holds"),
            Map.entry("althing.v1.Locks/Acquire", "acquisition of"),
            Map.entry("althing.v1.Locks/Release", "release of"),
            Map.entry("althing.v1.Locks/Cancel", "cancellation of"),
            Map.entry("althing.v1.Locks/Proclaim", "proclamation in election"),
            Map.entry("althing.v1.Locks/Resize", "resizing of semaphore"),
            Map.entry("althing.v1.Locks/Await", "wait for"),
            Map.entry("althing.v1.Locks/Look", "read of"),
            Map.entry("althing.v1.Locks/List", "list of locks"),
            Map.entry("althing.v1.Locks/ForceRelease", "release by force of"),
            Map.entry("althing.v1.Counters/Change", "change of number"),
            Map.entry("althing.v1.Counters/Get", "read of number"),
            Map.entry("althing.v1.Counters/Await", "wait for number"),
            Map.entry("althing.v1.WorkerNumbers/Take", "request for a worker number of pool"),
            Map.entry("althing.v1.WorkerNumbers/Reserve", "reservation for a worker number of pool"),
            Map.entry("althing.v1.RateLimits/Take", "request for permits of rate"),
            Map.entry("althing.v1.Stacks/List", "list of stacks"),
            Map.entry("althing.v1.Stacks/Describe", "read of stack"),
            Map.entry("althing.v1.Stacks/Read", "read of state"),
            Map.entry("althing.v1.Stacks/Upload", "upload of state"),
            Map.entry("althing.v1.Stacks/Write", "write of state"),
            Map.entry("althing.v1.Stacks/Compare", "comparison of state"),
            Map.entry("althing.v1.Stacks/Restore", "restore of state"),
            Map.entry("althing.v1.Stacks/Delete", "deletion of stack"),
            Map.entry("althing.v1.Stacks/SetPolicy", "change of the policy of stack"),
            Map.entry("althing.v1.Stacks/Lock", "lock of state"),
            Map.entry("althing.v1.Stacks/Unlock", "unlock of state"),
            Map.entry("althing.v1.Stacks/ForceUnlock", "unlock by force of state"),
            Map.entry("althing.v1.Stacks/AppendJournal", "write to the journal of stack"),
            Map.entry("althing.v1.Stacks/ReadJournal", "read of the journal of stack"),
            Map.entry("althing.v1.Stacks/DiscardJournal", "deletion of the journal of stack"),
            Map.entry("althing.v1.Stacks/StartRun", "start of a run of stack"),
            Map.entry("althing.v1.Stacks/ReportRun", "report of a run of stack"),
            Map.entry("althing.v1.Stacks/GetRun", "read of a run of stack"),
            Map.entry("althing.v1.Stacks/SubmitPlan", "submission of a plan for stack"),
            Map.entry("althing.v1.Stacks/GetPlan", "read of a plan of stack"),
            Map.entry("althing.v1.Stacks/ReviewPlan", "review of a plan of stack"),
            Map.entry("althing.v1.Stacks/ReportDrift", "report of the drift of stack"),
            Map.entry("althing.v1.Stacks/GetDrift", "read of the drift of stack"),
            Map.entry("althing.v1.RedisKeys/ListLocks", "list of Redis locks"),
            Map.entry("althing.v1.ConsulKeys/Get", "read of Consul key"),
            Map.entry("althing.v1.ConsulKeys/List", "list of Consul keys"),
            Map.entry("althing.v1.ConsulKeys/Put", "put of Consul key"),
            Map.entry("althing.v1.ConsulKeys/Delete", "deletion of Consul key"),
            Map.entry("althing.v1.Tasks/Open", "opening of a session for tasks"),
            Map.entry("althing.v1.Tasks/RegisterNode", "offer of workers"),
            Map.entry("althing.v1.Tasks/StartJob", "start of a job"),
            Map.entry("althing.v1.Tasks/CreateActor", "creation of an actor"),
            Map.entry("althing.v1.Tasks/StopActor", "end of an actor"),
            Map.entry("althing.v1.Tasks/CreateGroup", "creation of a placement group"),
            Map.entry("althing.v1.Tasks/View", "read of jobs and actors"),
            Map.entry("althing.v1.Tasks/ListReports", "list of tasks"),
            Map.entry("althing.v1.Znodes/Get", "read of znode"),
            Map.entry("althing.v1.Znodes/List", "list of children of znode"),
            Map.entry("althing.v1.Znodes/Write", "change of znodes"),
            Map.entry("althing.v1.Znodes/BeginImport", "start of an import of znodes"),
            Map.entry("althing.v1.Znodes/ImportNodes", "import of znodes"),
            Map.entry("althing.v1.Znodes/ListSessions", "list of ZooKeeper sessions"),
            Map.entry("althing.v1.Transactions/Begin", "start of transaction"),
            Map.entry("althing.v1.Transactions/AddBranch", "new branch of transaction"),
            Map.entry("althing.v1.Transactions/ReportTry", "report about transaction"),
            Map.entry("althing.v1.Transactions/Decide", "decision about transaction"),
            Map.entry("althing.v1.Transactions/Batch", "batch of changes of transactions"),
            Map.entry("althing.v1.Transactions/AwaitAny", "wait for transactions"),
            Map.entry("althing.v1.Transactions/Get", "read of transaction"),
            Map.entry("althing.v1.Transactions/List", "list of transactions"),
            Map.entry("althing.v1.Transactions/Retry", "retry in transaction"),
            Map.entry("althing.v1.Transactions/Resolve", "resolution in transaction"),
            Map.entry("althing.v1.Transactions/EnterBarrier", "barrier of transaction"));

    /// Names of the fields that identify the subject of a request. The first that exists is used;
    /// `id` only if it is a text.
    private static final List<String> NAMES =
            List.of("resources", "name", "user", "role", "pool", "election", "semaphore", "path", "key", ID);

    private RequestDescription() {}

    static String of(MethodDescriptor<?, ?> method, Object request) {
        String words = WORDS.getOrDefault(method.getFullMethodName(), method.getFullMethodName());
        return request instanceof Message message ? words + about(message) : words;
    }

    private static String about(Message request) {
        for (String each : NAMES) {
            FieldDescriptor field = request.getDescriptorForType().findFieldByName(each);
            if (field != null && (!each.equals(ID) || field.getJavaType() == FieldDescriptor.JavaType.STRING)) {
                String end = isRange(request) ? " and following keys" : "";
                String name = described(request.getField(field));
                // In the request for a list, an empty name means that there is no filter.
                return each.equals("name") && name.equals("''") && isList(request) ? "" : " " + name + end;
            }
        }
        return "";
    }

    private static boolean isList(Message request) {
        return request.getDescriptorForType().getName().startsWith("List");
    }

    private static boolean isRange(Message request) {
        FieldDescriptor end = request.getDescriptorForType().findFieldByName("range_end");
        return end != null && !((ByteString) request.getField(end)).isEmpty();
    }

    private static String described(Object value) {
        if (value instanceof List<?> all) {
            String first = String.join(
                    ", ",
                    all.stream()
                            .limit(NAMES_MAX)
                            .map(RequestDescription::described)
                            .toList());
            return all.size() > NAMES_MAX ? first + " and " + (all.size() - NAMES_MAX) + " more" : first;
        }
        if (value instanceof Message message) {
            return described(message.getField(message.getDescriptorForType().findFieldByName("name")));
        }
        String text = value instanceof ByteString bytes ? text(bytes) : value.toString();
        return "'" + (text.length() > NAME_CHARS_MAX ? text.substring(0, NAME_CHARS_MAX) + "…" : text) + "'";
    }

    private static String text(ByteString bytes) {
        ByteString some = bytes.size() > 4 * NAME_CHARS_MAX ? bytes.substring(0, 4 * NAME_CHARS_MAX) : bytes;
        StringBuilder text = new StringBuilder();
        if (bytes.isValidUtf8()) {
            some.toStringUtf8()
                    .codePoints()
                    .forEach(each -> text.append(Character.isISOControl(each) ? "?" : Character.toString(each)));
        } else {
            text.append("0x");
            some.forEach(each -> text.append(String.format("%02x", each)));
        }
        return text.toString();
    }
}
