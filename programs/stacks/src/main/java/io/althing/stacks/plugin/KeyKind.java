package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.kv.Transaction;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Optional;

/// The resource type `althing_key`, which manages one key and its value.
final class KeyKind implements ManagedKind {
    @Override
    public List<ResourceArgument> arguments() {
        return List.of(
                ResourceArgument.identity("key", "The key."),
                ResourceArgument.required("value", Type.STRING, "The value, as UTF-8."));
    }

    @Override
    public List<String> identity() {
        return List.of("key");
    }

    @Override
    public void validate(Value wanted) {
        Keys.one(text(wanted, "key"));
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        return althing.kv()
                .get(text(known, "key"))
                .await()
                .map(found -> known.with("value", Value.of(found.value().utf8())));
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        String key = text(wanted, "key");
        if (!althing.kv()
                .commit(Transaction.when(Condition.absent(key)).then(Put.of(key, text(wanted, "value"))))
                .await()
                .isHeld()) {
            throw new IllegalArgumentException("another client has just created the key");
        }
        return wanted;
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        althing.kv().put(text(wanted, "key"), text(wanted, "value")).await();
    }

    @Override
    public void delete(Althing althing, Value current) {
        althing.kv().delete(text(current, "key")).await();
    }
}
