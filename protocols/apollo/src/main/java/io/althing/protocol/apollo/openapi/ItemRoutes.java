package io.althing.protocol.apollo.openapi;

import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.apollo.http.ApolloRequest;
import io.althing.protocol.apollo.http.ApolloResponse;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.protocol.apollo.openapi.OpenApi.Call;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The routes that read and edit single items in the draft of a namespace. Clients receive the
/// changes with the next release.
record ItemRoutes(OpenApi api, DraftEditor drafts) {
    private static final String ITEM = "/items/{}";

    /// The path for Base64-encoded keys, which is used for keys with characters that a path cannot
    /// contain.
    private static final String ENCODED_ITEM = "/encodedItems/{}";

    private static final int PAGE_SIZE = 50;

    /// The body of a request that creates or updates an item.
    private record Body(@Nullable String key, @Nullable String value) {}

    private record Page(int page, int size, long total, List<Item> content) {}

    /// An item in a response.
    ///
    /// @param type Apollo's type of the value; 0 means text
    record Item(String key, String value, int type) {
        static List<Item> all(NamespaceFile file) {
            return Namespaces.items(file).entrySet().stream()
                    .map(item -> new Item(item.getKey(), item.getValue(), 0))
                    .toList();
        }
    }

    List<ApolloRoute> all() {
        return List.of(
                api.ofNamespace("GET", "/items", this::list),
                api.ofNamespace("POST", "/items", this::create),
                api.ofNamespace("GET", ITEM, call -> get(call, call.part(0))),
                api.ofNamespace("GET", ENCODED_ITEM, call -> get(call, decoded(call))),
                api.ofNamespace("PUT", ITEM, call -> put(call, call.part(0))),
                api.ofNamespace("PUT", ENCODED_ITEM, call -> put(call, decoded(call))),
                api.ofNamespace("DELETE", ITEM, call -> delete(call, call.part(0))),
                api.ofNamespace("DELETE", ENCODED_ITEM, call -> delete(call, decoded(call))));
    }

    private static String decoded(Call call) {
        String key = call.part(0).replace('-', '+').replace('_', '/');
        return new String(Base64.getDecoder().decode(key), StandardCharsets.UTF_8);
    }

    private CompletableFuture<ApolloResponse> list(Call call) {
        int page = number(call.request(), "page", 0);
        int size = Math.max(1, number(call.request(), "size", PAGE_SIZE));
        return drafts.read(call.caller(), call.id()).thenApply(edited -> {
            var all = Item.all(edited.file());
            var content = all.stream().skip((long) page * size).limit(size).toList();
            return ApolloResponse.json(new Page(page, size, all.size(), content));
        });
    }

    private static int number(ApolloRequest request, String name, int other) {
        String value = request.parameter(name);
        if (value.isEmpty()) {
            return other;
        }
        if (!value.matches("\\d{1,10}") || Long.parseLong(value) > Integer.MAX_VALUE) {
            throw ApolloRequest.invalid(name + " must be a number, not \"" + value + "\"");
        }
        return Integer.parseInt(value);
    }

    private CompletableFuture<ApolloResponse> get(Call call, String key) {
        return drafts.read(call.caller(), call.id())
                .thenApply(edited ->
                        ApolloResponse.json(new Item(key, existing(Namespaces.items(edited.file()), key), 0)));
    }

    private static String existing(SortedMap<String, String> items, String key) {
        String value = items.get(key);
        if (value == null) {
            throw ErrorKind.NOT_FOUND.because("there is no item " + key);
        }
        return value;
    }

    private CompletableFuture<ApolloResponse> create(Call call) {
        var item = item(call, "");
        return edit(call, items -> {
                    if (items.putIfAbsent(item.key(), item.value()) != null) {
                        throw ApolloRequest.invalid("the item " + item.key() + " exists already: update it");
                    }
                })
                .thenApply(_ -> ApolloResponse.json(item));
    }

    private CompletableFuture<ApolloResponse> put(Call call, String key) {
        var item = item(call, key);
        boolean isNewAllowed = call.request().parameter("createIfNotExists").equalsIgnoreCase("true");
        return edit(call, items -> {
            if (!isNewAllowed) {
                existing(items, key);
            }
            items.put(key, item.value());
        });
    }

    /// Reads the item from the request's body.
    ///
    /// @param key the key in the path, or an empty string if the path has none
    /// @throws io.althing.platform.error.RequestException if the key or the value is missing, or
    ///     the body has a different key
    ///     than the path
    private static Item item(Call call, String key) {
        var body = call.request().body(Body.class);
        String name = body.key() == null ? key : body.key();
        String value = body.value();
        if (name.isEmpty() || value == null || !key.isEmpty() && !key.equals(name)) {
            throw ApolloRequest.invalid("an item needs a key and a value, and the key must match the one in the path");
        }
        return new Item(name, value, 0);
    }

    private CompletableFuture<ApolloResponse> delete(Call call, String key) {
        return edit(call, items -> {
            existing(items, key);
            items.remove(key);
        });
    }

    private CompletableFuture<ApolloResponse> edit(Call call, Consumer<SortedMap<String, String>> change) {
        return drafts.edit(call.caller(), call.id(), call.request().body().length(), file -> {
                    var items = new TreeMap<>(Namespaces.items(file));
                    change.accept(items);
                    return Namespaces.withItems(file, items);
                })
                .thenApply(_ -> ApolloResponse.OK);
    }
}
