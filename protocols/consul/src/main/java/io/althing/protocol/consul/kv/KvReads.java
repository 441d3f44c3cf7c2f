package io.althing.protocol.consul.kv;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KeyPage;
import io.althing.feature.consul.state.KeyScope;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiResponse;
import io.althing.protocol.consul.http.BlockingQuery;
import io.althing.protocol.consul.http.ReadPermissions;
import java.util.Map;

/// Handles `GET /v1/kv`, which reads one key, all entries below a prefix, or only their keys.
final class KvReads {
    private KvReads() {}

    static void get(ApiCall call) {
        String key = call.part(0);
        if (call.has("keys")) {
            // Consul has always accepted the misspelling "seperator" too.
            String separator = call.has("separator") ? call.parameter("separator") : call.parameter("seperator");
            try {
                KeyPage.checkSeparator(separator);
            } catch (IllegalArgumentException e) {
                throw ApiException.badRequest(String.valueOf(e.getMessage()));
            }
            answerPrefix(
                    call,
                    (list, permissions, view) -> view.keys(key, separator).stream()
                            .filter(name -> permissions.allows(ConsulView.nameOfKey(name)))
                            .forEach(name -> list.add(JsonTrees.of(name))));
        } else if (call.has("recurse")) {
            answerPrefix(
                    call,
                    (list, permissions, view) -> view.entries(key)
                            .filter(entry -> permissions.allows(ConsulView.nameOfKey(entry.key())))
                            .forEach(entry -> list.add(KvJson.of(entry))));
        } else if (key.isEmpty()) {
            throw ApiException.badRequest("Missing key name");
        } else {
            var query = new BlockingQuery(
                    ConsulModule.MACHINE,
                    ConsulView.changesOfKey(key),
                    keys -> {
                        // Check the permission here too: the duration of a blocking query would reveal when the key
                        // changes.
                        call.requireRead(ConsulView.nameOfKey(key));
                        return new ConsulView(keys).revisionOfKey(key);
                    },
                    keys -> entry(call, new ConsulView(keys)));
            // Some clients use this index as the key's ModifyIndex.
            call.answer(new KeyScope(false, key), query.showingRevisionIf(_ -> true));
        }
    }

    private interface Read {
        /// Adds the elements of the response.
        void into(JsonList list, ReadPermissions permissions, ConsulView view);
    }

    private static void answerPrefix(ApiCall call, Read read) {
        String prefix = call.part(0);
        var query = new BlockingQuery(
                ConsulModule.MACHINE,
                ConsulView.changesOfKeys(prefix),
                // Hide the index of unreadable prefixes. Otherwise a client could discover all keys letter by
                // letter.
                keys -> call.permissions().allowsPartOf(ConsulView.nameOfKey(prefix))
                        ? new ConsulView(keys).revisionOfKeys(prefix)
                        : 0,
                keys -> {
                    var permissions = call.permissions();
                    try (var memory =
                            call.environment().context().responseMemory().open(call.caller())) {
                        var list = new JsonList(memory);
                        read.into(list, permissions, new ConsulView(keys));
                        if (list.isEmpty() && !(call.has("keys") && prefix.isEmpty())) {
                            throw ApiException.notFound("");
                        }
                        return permissions.mark(list.end());
                    }
                });
        call.answer(
                new KeyScope(true, prefix),
                query.showingRevisionIf(permissions ->
                        !permissions.separatesTeams() || permissions.allowsAllOf(ConsulView.nameOfKey(prefix))));
    }

    private static ApiResponse entry(ApiCall call, ConsulView view) {
        String key = call.part(0);
        call.requireRead(ConsulView.nameOfKey(key));
        var entry = view.entry(key);
        if (entry == null) {
            throw ApiException.notFound("");
        }
        if (call.has("raw")) {
            // These headers stop a browser from running a stored value as HTML or script.
            var headers = Map.of("X-Content-Type-Options", "nosniff", "Content-Security-Policy", "sandbox");
            return new ApiResponse(200, "text/plain; charset=utf-8", entry.value(), headers);
        }
        var list = JsonTrees.array().add(KvJson.of(entry));
        return call.json(list);
    }
}
