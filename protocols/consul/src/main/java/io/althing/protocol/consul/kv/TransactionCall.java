package io.althing.protocol.consul.kv;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvEntry;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryView;
import io.althing.format.json.JsonTrees;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.protocol.consul.kv.TransactionStep.OnKeys;
import io.althing.protocol.consul.kv.TransactionStep.OnRegistry;
import io.althing.protocol.consul.registry.KnownSpellings;
import io.althing.protocol.consul.registry.RegistrationPermissions;
import io.althing.protocol.consul.registry.RegistryProposer;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Executes one `/v1/txn` request over keys, nodes, services and checks. Either all writes take
/// effect, in one revision, or none does.
///
/// An operation that only reads the registry sees the state from just before the transaction, with
/// the changes of the earlier operations. If it finds nothing, the transaction fails.
final class TransactionCall {
    private final ApiCall call;
    private final List<TransactionStep> steps;
    private final List<KvOperation> onKeys = new ArrayList<>();
    private final List<RegistryOperation> changes = new ArrayList<>();

    /// For each element of `onKeys`, its position in [#steps]. `changePositions` does the same for
    /// `changes`.
    private final List<Integer> keyPositions = new ArrayList<>();
    private final List<Integer> changePositions = new ArrayList<>();

    /// The results, by the position of their operation in [#steps]. `errors` has the same keys.
    private final SortedMap<Integer, Iterable<ObjectNode>> results = new TreeMap<>();
    private final SortedMap<Integer, String> errors = new TreeMap<>();

    /// The results that are not read from the registry after the transaction, because a later
    /// operation changes or deletes their entry.
    private final SortedMap<Integer, TransactionStep.Found> superseded = new TreeMap<>();

    private TransactionCall(ApiCall call, List<TransactionStep> steps) {
        this.call = call;
        this.steps = steps;
    }

    static void execute(ApiCall call) {
        List<TransactionStep> steps = TxnBodyParser.parse(call);
        steps.forEach(step -> report(call.activity(), step));
        call.readWithin((store, budget) -> new TransactionCall(call, steps).begin(store, budget));
    }

    private static void report(RequestActivity activity, TransactionStep step) {
        if (step instanceof OnKeys(var operation)) {
            KvOperation.Verb verb = operation.verb();
            activity.uses(
                    verb.isWrite() ? UseType.WRITE : UseType.READ,
                    NameKind.CONSUL_KEY,
                    Bytes.utf8(operation.key()),
                    verb == KvOperation.Verb.GET_TREE || verb == KvOperation.Verb.DELETE_TREE);
        } else if (step instanceof OnRegistry registry
                && registry.change() instanceof RegistryOperation.PutInstance put) {
            activity.uses(
                    UseType.HOLD, NameKind.SERVICE, Bytes.utf8(put.instance().service()), false);
        }
    }

    private void begin(StoreView store, WorkBudget budget) {
        var registry = new RegistryView(store.keys(RegistryModule.NUMBER));
        for (int i = 0; i < steps.size(); i++) {
            switch (steps.get(i)) {
                case TransactionStep.Unknown(var error) -> errors.put(i, error);
                case OnKeys(var operation) -> {
                    onKeys.add(operation);
                    keyPositions.add(i);
                }
                case OnRegistry(var change, var subject, var result) -> {
                    if (change != null) {
                        changes.add(new KnownSpellings(registry).of(change));
                        changePositions.add(i);
                    } else {
                        var found = find(result, new RegistryPreview(registry, changes));
                        if (found == null) {
                            errors.put(i, subject + " doesn't exist");
                        } else if (changes.isEmpty()) {
                            results.put(i, List.of(found));
                        }
                    }
                }
            }
        }
        findSuperseded(registry);
        if (changes.isEmpty() && onKeys.stream().noneMatch(each -> each.verb().isWrite())) {
            checkReads(store);
            collect(new ConsulView(store.keys(ConsulModule.NUMBER).charging(budget)).read(onKeys));
            respond();
        } else if (errors.isEmpty()) {
            write();
        } else {
            respond();
        }
    }

    private void findSuperseded(RegistryView registry) {
        var atEnd = new RegistryPreview(registry, changes);
        int done = 0;
        for (int i = 0; i < steps.size() && done < changes.size(); i++) {
            done += changePositions.get(done) == i ? 1 : 0;
            if (done > 0 && done < changes.size() && steps.get(i) instanceof OnRegistry step) {
                var found = step.result().in(new RegistryPreview(registry, changes.subList(0, done)));
                if (found != null && !found.equals(step.result().in(atEnd))) {
                    superseded.put(i, found);
                }
            }
        }
    }

    private @Nullable ObjectNode find(TransactionStep.Result result, RegistryPreview registry) {
        var found = result.in(registry);
        if (found == null || call.permissions().hides(found.name())) {
            return null;
        }
        if (!call.permissions().allows(found.name())) {
            throw ApiException.permissionDenied();
        }
        return found.json();
    }

    /// Checks the permissions of a read-only transaction. For a transaction that writes, the store
    /// does this.
    private void checkReads(StoreView store) {
        var command = ConsulCommands.command(new ConsulRequest.Execute(onKeys)).onBehalfOf(call.caller());
        if (store.authorizer().check(command) != null) {
            throw ApiException.permissionDenied();
        }
    }

    private void write() {
        List<Command> commands = new ArrayList<>();
        if (!onKeys.isEmpty()) {
            commands.add(ConsulCommands.command(new ConsulRequest.Execute(onKeys)));
        }
        if (!changes.isEmpty()) {
            commands.add(new RegistryRequest(changes).command());
        }
        // Build the response on a reader thread, because the results may be large.
        RegistrationPermissions.require(
                call,
                changes,
                () -> call.write(new Command.Batch(commands), result -> call.onReader(() -> written(result))));
    }

    private void written(CommandResult result) {
        if (!(result instanceof CommandResult.Batch batch)) {
            throw new ApiException(500, "unexpected result: " + result);
        }
        for (CommandResult each : batch.commandResults()) {
            switch (each) {
                case CommandResult.ModuleResult(var _, ConsulResponse response) -> collect(response);
                case CommandResult.ModuleResult(var _, RegistryResponse.Refused refused) -> {
                    if (isAlreadyDeleted(refused)) {
                        writeWithout(refused.operation());
                        return;
                    }
                    collect(refused);
                }
                case CommandResult.ModuleResult(var _, RegistryResponse.Done done) -> readChanges(done.revision());
                default -> throw new ApiException(500, "the transaction was refused: " + each);
            }
        }
        respond();
    }

    /// Returns whether the refused operation is an unconditional delete of something that does not
    /// exist. That is not an error: an earlier operation may have removed it, for example a check
    /// together with its instance.
    private boolean isAlreadyDeleted(RegistryResponse.Refused refused) {
        return switch (changes.get(refused.operation())) {
            case RegistryOperation.DeleteNode(var _, var ifRevision) ->
                ifRevision == RegistryOperation.ANY && refused.reason() == Reason.NO_SUCH_NODE;
            case RegistryOperation.DeleteInstance(var _, var ifRevision) ->
                ifRevision == RegistryOperation.ANY && refused.reason() == Reason.NO_SUCH_INSTANCE;
            case RegistryOperation.DeleteCheck(var _, var ifRevision) ->
                ifRevision == RegistryOperation.ANY && refused.reason() == Reason.NO_SUCH_CHECK;
            default -> false;
        };
    }

    private void writeWithout(int change) {
        changes.remove(change);
        changePositions.remove(/* index */ change);
        if (changes.isEmpty()) {
            readChanges(0);
        }
        if (changes.isEmpty() && onKeys.isEmpty()) {
            respond();
        } else {
            write();
        }
    }

    private void collect(ConsulResponse response) {
        switch (response) {
            case ConsulResponse.Done(var _, var entries) -> {
                for (int i = 0; i < entries.size(); i++) {
                    // The entries can take 32 MiB, so each is converted only when it is encoded.
                    List<KvEntry> found = entries.get(i);
                    results.put(
                            keyPositions.get(i),
                            () -> found.stream().map(TransactionCall::result).iterator());
                }
            }
            case ConsulResponse.Failed failed
            when failed.isUnconfirmed() ->
                throw new ApiException(500, failed.errors().getFirst().refusal().message());
            case ConsulResponse.Failed(var failures) ->
                failures.forEach(failure -> errors.put(
                        keyPositions.get(failure.operation()), failure.refusal().message()));
            case ConsulResponse.Fired _ -> throw new ApiException(500, "unexpected result: " + response);
        }
    }

    private static ObjectNode result(KvEntry entry) {
        return JsonTrees.object().set("KV", KvJson.of(entry));
    }

    private void collect(RegistryResponse.Refused refused) {
        int position = changePositions.get(refused.operation());
        String subject = ((OnRegistry) steps.get(position)).subject();
        errors.put(
                position,
                switch (refused.reason()) {
                    case CHANGED -> "failed to change " + subject + ", index is stale";
                    case NO_SUCH_NODE, NO_SUCH_INSTANCE, NO_SUCH_CHECK ->
                        "failed to change " + subject + ", \"" + refused.name() + "\" doesn't exist";
                    case TOO_MANY_SPELLINGS, FULL, INVALID, TOO_LARGE ->
                        RegistryProposer.error(refused).getMessage();
                    case NO_SUCH_LEASE, CHECK_IS_CRITICAL -> "failed to change " + subject + ": " + refused.reason();
                });
    }

    /// Reads the results of the registry operations, after this member has applied the transaction.
    /// As in Consul, results that the caller may not read are left out. An error would wrongly
    /// suggest that nothing has changed.
    private void readChanges(long revision) {
        var registry =
                new RegistryPreview(new RegistryView(call.member().store().keys(RegistryModule.NUMBER)), List.of());
        for (int i = 0; i < steps.size(); i++) {
            if (steps.get(i) instanceof OnRegistry(var _, var _, var result) && !results.containsKey(i)) {
                var found = superseded.containsKey(i) ? withRevision(superseded.get(i), revision) : result.in(registry);
                results.put(
                        i,
                        found != null && call.permissions().allows(found.name()) ? List.of(found.json()) : List.of());
            }
        }
    }

    private static TransactionStep.Found withRevision(TransactionStep.Found found, long revision) {
        var entry = (ObjectNode) found.json().elements().next();
        for (String field : List.of("CreateIndex", "ModifyIndex")) {
            if (entry.path(field).asLong() == RegistryPreview.PENDING) {
                entry.put(field, revision);
            }
        }
        return found;
    }

    private ApiResponse success() {
        try (var memory = call.environment().context().responseMemory().open(call.caller())) {
            var list = new JsonList(memory, call.has("pretty"), "{\"Results\":[", "],\"Errors\":null}");
            results.values().forEach(each -> each.forEach(list::add));
            return list.end();
        }
    }

    private void respond() {
        if (errors.isEmpty()) {
            call.respond(success());
            return;
        }
        // A condition that does not hold is a normal result.
        call.activity().end();
        var response = JsonTrees.object();
        var list = JsonTrees.array();
        errors.forEach(
                (position, text) -> list.addObject().put("OpIndex", position).put("What", text));
        response.set("Results", NullNode.instance);
        response.set("Errors", list);
        call.respond(call.json(409, response));
    }
}
