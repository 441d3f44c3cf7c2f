package io.althing.example.todo;

import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleRejection;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/// An item is a key `item/NUMBER` with its text. While a client works on it, there is also a key
/// `owner/NUMBER`, attached to the client's lease: the store deletes it when the lease ends.
public final class TodoStateMachine implements StateMachineModule {
    static final int NUMBER = 200;

    /// The key that callers need permission for.
    static final KeyRange PERMISSION = KeyRange.single(Bytes.utf8("todo"));

    record Done(String item) implements ModuleResponse {}

    /// Only valid requests may reach the log: an exception in [#apply] stops the member.
    static Command command(String request) {
        if (!request.matches("add .+|take \\d+ [0-9a-f]{1,16}|done \\d+")) {
            throw new IllegalArgumentException("unknown request: " + request);
        }
        return new Command.ModuleRequest(
                NUMBER, List.of(PERMISSION.from()), !request.startsWith("done"), Bytes.utf8(request));
    }

    @Override
    public int number() {
        return NUMBER;
    }

    @Override
    public String name() {
        return "todo";
    }

    @Override
    public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        String request = moduleRequest.request().toString();
        String[] words = request.split(" ");
        String item = words[0].equals("add") ? Long.toString(keys.nextRevision()) : words[1];
        Bytes itemKey = Bytes.utf8("item/" + item);
        Bytes ownerKey = Bytes.utf8("owner/" + item);
        if (words[0].equals("add")) {
            keys.put(itemKey, Bytes.utf8(request.substring("add ".length())));
        } else if (keys.get(itemKey) == null) {
            return new ModuleRejection("there is no item " + item);
        } else if (words[0].equals("done")) {
            keys.delete(itemKey);
            keys.delete(ownerKey);
        } else if (keys.get(ownerKey) != null || !keys.hasClientLease(Long.parseUnsignedLong(words[2], 16))) {
            return new ModuleRejection("item " + item + " is taken, or your lease has ended");
        } else {
            keys.put(ownerKey, Bytes.EMPTY, Long.parseUnsignedLong(words[2], 16));
        }
        return new Done(item);
    }

    @Override
    public List<Bytes> namesOf(long lease, KeyspaceView keys) {
        return keys.leaseKeys(lease).isEmpty() ? List.of() : List.of(PERMISSION.from());
    }

    /// Returns a line for each item, the oldest first.
    static String list(StoreView store) {
        KeyspaceView keys = store.keys(NUMBER);
        return keys.range(KeyRange.prefix(Bytes.utf8("item/")), Integer.MAX_VALUE).stream()
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .map(item -> item.createRevision() + " " + item.value()
                        + (keys.get(Bytes.utf8("owner/" + item.createRevision())) == null ? "\n" : " (taken)\n"))
                .collect(Collectors.joining());
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        for (KeyValue owner : keys.range(KeyRange.prefix(Bytes.utf8("owner/")), Integer.MAX_VALUE)) {
            String item = owner.key().toString().replace("owner", "item");
            if (keys.get(Bytes.utf8(item)) == null || !keys.hasLease(owner.lease())) {
                throw new IllegalStateException(owner.key() + " has no item or no lease");
            }
        }
    }
}
