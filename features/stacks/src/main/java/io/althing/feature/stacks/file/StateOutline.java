package io.althing.feature.stacks.file;

import com.fasterxml.jackson.core.JsonToken;
import io.althing.format.json.JsonTrees;
import io.althing.store.data.Digests;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// A summary of one Terraform state for a comparison. It has a hash of every resource instance and
/// output, and the values of selected ones.
final class StateOutline {
    @Limit(of = "resources in a state that is compared", per = Limit.Per.REQUEST)
    private static final int ITEMS_MAX = 100_000;

    @Limit(of = "all addresses in a state that is compared", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int ADDRESS_CHARS_MAX = 8 << 20;

    @Limit(of = "values of the resources in a state that is compared", per = Limit.Per.REQUEST)
    private static final int VALUES_MAX = 5_000_000;

    private static final int VALUES_OF_ITEM_MAX = 2_000;
    private static final int KEPT_CHARS_MAX = 2 << 20;
    private static final int LEAF_OVERHEAD_CHARS = 64;
    private static final int SECRETS_MAX = 200_000;
    private static final int SHOWN_CHARS_MAX = 200;

    /// Matches the names of attributes that probably hold secrets. A member does not have the
    /// providers' schemas, so it hides these attributes even if they are not marked as sensitive.
    private static final Pattern SECRET_NAME = Pattern.compile("password|passphrase|secret|token|credential|sensitive"
            + "|(private|api|access|encryption|master|signing)_?key");

    /// Matches the Terraform versions 1.9 and later. Earlier versions do not record in the state
    /// which attributes a provider declares as sensitive.
    private static final Pattern RECORDS_SENSITIVE = Pattern.compile("(1\\.(9|[1-9][0-9])|[2-9]\\.[0-9]+)\\..*");

    /// One string, number or boolean in a resource instance or an output.
    ///
    /// @param attribute the top-level attribute that contains the value
    record Leaf(String attribute, String shown, long hash) {}

    /// A resource instance or an output.
    static final class Item {
        final int position;
        Set<String> sensitive = new HashSet<>();
        SortedMap<String, Leaf> leaves = new TreeMap<>();
        boolean isCut;
        long hash;
        private String index = "";
        private String deposed = "";

        Item(int position) {
            this.position = position;
        }
    }

    final Map<String, Item> items = new HashMap<>();

    /// The hashes of all sensitive values. Providers copy such values into attributes that are not
    /// marked as sensitive, and the copies must be hidden too.
    private final Set<Long> secrets = new HashSet<>();

    private final MessageDigest sha256 = Digests.sha256();
    private final StateScanner json;
    private final Set<Integer> wanted;
    private boolean hasAllMarks;
    private int count;
    private int values;
    private long addressChars;
    private long keptChars;

    /// Reads a state.
    ///
    /// @param wanted the positions of the items whose values are kept; the positions come from an
    ///     earlier outline of the same state
    StateOutline(InputStream state, Set<Integer> wanted) throws IOException {
        this.json = new StateScanner(state);
        this.wanted = wanted;
        json.fields(key -> {
            switch (key) {
                case "terraform_version" ->
                    hasAllMarks = RECORDS_SENSITIVE.matcher(json.scalar()).matches();
                case "outputs" -> json.fields(this::readOutput);
                case "resources" -> json.elements(this::readResource);
                case "encrypted_data", "modules" ->
                    throw new IllegalArgumentException("the state is encrypted by OpenTofu or is older than"
                            + " Terraform 0.12, so the cluster cannot compare it");
                default -> json.skipValue();
            }
        });
    }

    /// Frees the memory of an outline that is no longer needed.
    void clear() {
        items.clear();
        secrets.clear();
    }

    /// Returns whether a value must be hidden because of this state. That is so if the value equals
    /// a sensitive value, or if the sensitive values of this state are not all known.
    boolean hides(Leaf leaf) {
        return !hasAllMarks || secrets.size() >= SECRETS_MAX || secrets.contains(leaf.hash);
    }

    private static void requireAtMost(long count, int max, String what) {
        if (count > max) {
            throw new IllegalArgumentException("a member compares states of at most " + max + " " + what
                    + ": get the versions with `althing ctl state pull NAME --version N`");
        }
    }

    private String counted(String partOfAddress) {
        addressChars += partOfAddress.length();
        requireAtMost(addressChars, ADDRESS_CHARS_MAX, "characters in addresses");
        return partOfAddress;
    }

    private Item newItem() {
        requireAtMost(count + 1, ITEMS_MAX, "resources");
        return new Item(count++);
    }

    private void readOutput(String name) throws IOException {
        Item item = newItem();
        json.fields(key -> {
            if (key.equals("value")) {
                readValue(item, "value", "value");
            } else if (!key.equals("sensitive")) {
                json.skipValue();
            } else if (!json.scalar().equals("false")) {
                item.sensitive.add("value");
            }
        });
        items.put(counted("output." + cut(name)), finished(item));
    }

    private void readResource() throws IOException {
        Map<String, String> head = new HashMap<>();
        List<Item> instances = new ArrayList<>();
        json.fields(key -> {
            switch (key) {
                case "module", "mode", "type", "name" -> head.put(key, cut(json.scalar()));
                case "instances" -> json.elements(() -> instances.add(readInstance()));
                default -> json.skipValue();
            }
        });
        String address = (head.containsKey("module") ? head.get("module") + "." : "")
                + ("data".equals(head.get("mode")) ? "data." : "") + head.get("type") + "." + head.get("name");
        instances.forEach(item -> items.put(counted(address) + item.index + item.deposed, item));
    }

    private Item readInstance() throws IOException {
        Item item = newItem();
        json.fields(key -> {
            switch (key) {
                case "index_key" -> item.index = counted("[" + shown(json.peek(), json.scalar()) + "]");
                case "deposed" -> item.deposed = counted(" (deposed object " + cut(json.scalar()) + ")");
                case "status" -> readValue(item, "(status)", "(status)");
                case "attributes" -> json.fields(name -> readValue(item, cut(name), cut(name)));
                case "sensitive_attributes" -> json.elements(() -> readSensitivePath(item));
                default -> json.skipValue();
            }
        });
        return finished(item);
    }

    /// Reads one path from `sensitive_attributes`, and marks its top-level attribute as sensitive.
    /// The whole attribute is hidden, including its keys.
    private void readSensitivePath(Item item) throws IOException {
        boolean[] isFirst = {true};
        json.elements(() -> json.fields(key -> {
            if (key.equals("value") && isFirst[0]) {
                isFirst[0] = false;
                markSensitive(item, cut(json.scalar()));
            } else {
                json.skipValue();
            }
        }));
    }

    private static void markSensitive(Item item, String attribute) {
        if (item.sensitive.size() < VALUES_OF_ITEM_MAX) {
            item.sensitive.add(attribute);
        } else {
            item.sensitive.add("");
        }
    }

    private void readValue(Item item, String attribute, String path) throws IOException {
        requireAtMost(++values, VALUES_MAX, "values");
        JsonToken token = json.peek();
        int[] index = {0};
        switch (token) {
            case START_OBJECT -> json.fields(key -> readValue(item, attribute, cut(path + "." + cut(key))));
            case START_ARRAY -> json.elements(() -> readValue(item, attribute, cut(path + "[" + index[0]++ + "]")));
            case VALUE_NULL -> json.skipValue();
            default -> {
                String text = json.scalar();
                long hash = ByteBuffer.wrap(sha256.digest(text.getBytes(StandardCharsets.UTF_8)))
                        .getLong();
                // The hashes are summed, so that the result does not depend on the order of keys.
                item.hash += Long.rotateLeft(hash, 17) * (2L * path.hashCode() + 1);
                if (item.leaves.size() < VALUES_OF_ITEM_MAX) {
                    item.leaves.put(path, new Leaf(attribute, shown(token, text), hash));
                } else {
                    item.isCut = true;
                }
            }
        }
    }

    private Item finished(Item item) {
        // The empty name means that there were too many sensitive attributes to store, so hide all.
        boolean isAll = item.sensitive.contains("");
        item.leaves.forEach((path, leaf) -> {
            if (isAll || SECRET_NAME.matcher(path.toLowerCase(Locale.ROOT)).find()) {
                item.sensitive.add(leaf.attribute);
            }
        });
        for (Leaf leaf : item.leaves.values()) {
            boolean isCommon = leaf.shown.equals("true") || leaf.shown.equals("false") || leaf.shown.equals("\"\"");
            if (item.sensitive.contains(leaf.attribute) && !isCommon && secrets.size() < SECRETS_MAX) {
                secrets.add(leaf.hash);
            }
        }
        if (wanted.contains(item.position) && keptChars < KEPT_CHARS_MAX) {
            item.leaves.forEach((path, leaf) -> keptChars += LEAF_OVERHEAD_CHARS + path.length() + leaf.shown.length());
            item.sensitive.forEach(name -> keptChars += LEAF_OVERHEAD_CHARS + name.length());
        } else {
            item.leaves = Collections.emptySortedMap();
            item.sensitive = Set.of();
            item.isCut = true;
        }
        return item;
    }

    private static String shown(JsonToken token, String text) {
        return token == JsonToken.VALUE_STRING ? JsonTrees.write(cut(text)) : cut(text);
    }

    private static String cut(String text) {
        return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
    }
}
