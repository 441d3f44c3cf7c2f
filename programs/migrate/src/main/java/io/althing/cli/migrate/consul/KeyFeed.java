package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Finds the changes of Consul's keys. Consul has no stream of changes. So whenever its index has
/// moved, the feed lists all keys, and compares their indexes with the last list.
///
/// A list takes longer with more keys. That delays each copy, and lengthens the pause in which
/// clients cannot write while they are switched to Althing.
final class KeyFeed implements NameFeed {
    private final ConsulHttp consul;
    private final String prefix;
    private Map<String, Long> indexes = new HashMap<>();
    private long listedIndex;
    private Set<ByteString> changedBeforeWrite = Set.of();

    KeyFeed(ConsulHttp consul, String prefix) throws IOException {
        this.consul = consul;
        this.prefix = prefix;
        list(consul.lastChange(), _ -> {});
    }

    /// Notes that the follower has read or written a key. If the key is deleted before a list has
    /// had it, only this shows the deletion.
    void expect(String key) {
        indexes.putIfAbsent(key, 0L);
    }

    /// Notes which keys of a write have changed, so that the write need not list all keys.
    void compareWithLastList(Collection<ObjectNode> entries) {
        changedBeforeWrite = entries.stream()
                .filter(entry ->
                        JsonTrees.asLong(entry.get("ModifyIndex")) != indexes.getOrDefault(text(entry, "Key"), 0L))
                .map(entry -> ByteString.copyFromUtf8(text(entry, "Key")))
                .collect(Collectors.toSet());
    }

    @Override
    public Set<ByteString> takeBeforeWrite() {
        return changedBeforeWrite;
    }

    private void list(long index, Consumer<String> changed) throws IOException {
        Map<String, Long> now = new HashMap<>();
        consul.eachKey(
                prefix,
                "recurse",
                entry -> now.put(text(entry, "Key"), JsonTrees.asLong(JsonServer.field(entry, "ModifyIndex"))));
        now.forEach((key, modified) -> {
            if (!modified.equals(indexes.remove(key))) {
                changed.accept(key);
            }
        });
        indexes.keySet().forEach(changed);
        indexes = now;
        listedIndex = index;
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        Set<ByteString> names = new HashSet<>();
        long index = isComplete ? consul.lastChange() : listedIndex;
        if (index != listedIndex) {
            list(index, key -> {
                if (ConsulSource.isCopied(key)) {
                    names.add(ByteString.copyFromUtf8(key));
                }
            });
        }
        return names;
    }
}
