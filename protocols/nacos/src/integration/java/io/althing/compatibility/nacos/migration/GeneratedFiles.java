package io.althing.compatibility.nacos.migration;

import static io.althing.compatibility.nacos.migration.NacosSide.FILE;
import static io.althing.compatibility.nacos.migration.NacosSide.FIRST_FILE;
import static io.althing.compatibility.nacos.migration.NacosSide.TENANT;
import static io.althing.platform.differential.Differential.pick;

import io.althing.compatibility.nacos.migration.NacosSide.Call;
import io.althing.compatibility.nacos.migration.NacosSide.Name;
import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// Draws tenants, files and gray releases, and then changes of them. Nacos accepts all these calls.
final class GeneratedFiles {
    /// No call creates the last tenant, although it has files.
    static final List<String> TENANTS = List.of("public", "default", "Team_1-a", "t".repeat(64), "unlisted");

    /// The empty tag stands for clients without a tag.
    static final List<String> TAGS = List.of("", "blue", "A.b:c-d_0123");

    static final int CONTENT_LENGTH_MAX = 1 << 20;

    private static final int FILES = 40;

    /// What a file may have beside its main release.
    private enum Grays {
        NONE,
        BETA,
        BETA_AND_TAGS
    }

    private final Random random;
    private final Boundaries boundaries;
    private final Map<Name, Grays> grays = new HashMap<>();
    private final Set<Name> names = new LinkedHashSet<>();
    private final Map<Name, Map<String, String>> published = new HashMap<>();
    private final Set<String> namedTenants = new HashSet<>();
    private final Set<Call> removals = new LinkedHashSet<>();

    GeneratedFiles(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
        // Nacos' table of gray releases ignores the case of names, so these files must have none.
        for (String name : List.of("a", "A", "cipher-a", ".a", "a.", "null", "0", "true", "x".repeat(255))) {
            add(new Name(pick(random, "public", "default"), "DEFAULT_GROUP", name), Grays.NONE);
        }
        while (names.size() < FILES) {
            String tenant = TENANTS.get(names.size() % TENANTS.size());
            String group = pick(random, "DEFAULT_GROUP", "g", "a.b:c-d_e", "1e3", "no", "g".repeat(128));
            String name = pick(random, "file", "file", "a:b-c_d.e", "cipher-")
                    + random.nextInt(1_000_000)
                    + pick(random, "", ".properties", ".yaml", ".yml", ".json", ".xml", ".toml", ".html", ".txt");
            add(new Name(tenant, group, name), pick(random, Grays.values()));
        }
    }

    private void add(Name name, Grays allowed) {
        names.add(name);
        grays.put(name, allowed);
    }

    Set<Name> names() {
        return names;
    }

    /// Returns the calls that fill an empty Nacos. One file has the greatest length that can move.
    List<Call> initial() {
        List<Call> calls = new ArrayList<>();
        TENANTS.subList(1, TENANTS.size() - 1).forEach(tenant -> calls.add(nameTenant(tenant)));
        calls.add(nameTenant("empty"));
        for (Name name : names) {
            if (grays.get(name) == Grays.NONE || random.nextInt(8) > 0) {
                calls.add(publish(name, Map.of()));
            }
            calls.addAll(changeGrays(name, false));
        }
        calls.add(publish(names.iterator().next(), Map.of("content", "x".repeat(CONTENT_LENGTH_MAX))));
        calls.add(toggleType());
        return calls;
    }

    /// Returns changes of most files and of some tenants.
    List<Call> changes(boolean mayRemove) {
        List<Call> calls = new ArrayList<>(List.of(nameTenant(TENANTS.get(random.nextInt(1, TENANTS.size() - 1)))));
        for (String tenant : List.of("empty", "later")) {
            boolean isRemoved = mayRemove && namedTenants.remove(tenant);
            calls.add(isRemoved ? new Call("DELETE", TENANT, Map.of("namespaceId", tenant)) : nameTenant(tenant));
        }
        for (Name name : names) {
            int choice = random.nextInt(6);
            // When Nacos removes a file, it keeps the releases for tags, but stops serving them until its restart.
            if (choice == 0 && mayRemove && grays.get(name) != Grays.BETA_AND_TAGS) {
                published.remove(name);
                calls.add(name.file("DELETE", FILE, Map.of()));
            } else if (choice == 1) {
                calls.add(publish(name, Map.of()));
            } else if (choice < 5) {
                // Only one field changes.
                Map<String, String> kept = new TreeMap<>(published.getOrDefault(name, Map.of()));
                kept.remove(pick(random, "content", "type", "appName", "desc"));
                calls.add(publish(name, kept));
            }
            calls.addAll(changeGrays(name, mayRemove));
        }
        calls.add(toggleType());
        return calls;
    }

    /// Returns the calls that remove everything that has been drawn.
    List<Call> removals() {
        return List.copyOf(removals).reversed();
    }

    /// Changes only the type of one file, between two types that older versions of Nacos store alike.
    private Call toggleType() {
        var name = new Name("default", "g", "toggled");
        Map<String, String> fields = new TreeMap<>(published.getOrDefault(name, Map.of()));
        fields.put("type", "toml".equals(fields.get("type")) ? "text" : "toml");
        return publish(name, fields);
    }

    private Call nameTenant(String id) {
        removals.add(new Call("DELETE", TENANT, Map.of("namespaceId", id)));
        String name = "N" + text(126).replaceAll("[%&*]", "'");
        return new Call(
                namedTenants.add(id) ? "POST" : "PUT",
                TENANT,
                Map.of("namespaceId", id, "namespaceName", name, "namespaceDesc", text(255)));
    }

    Call publish(Name name, Map<String, String> given) {
        Map<String, String> fields = release(name);
        fields.put("type", pick(random, "", "text", "properties", "yaml", "json", "xml", "html", "toml", "other"));
        fields.put("appName", pick(random, "", "shop", text(127)));
        fields.put("desc", text(127));
        fields.putAll(given);
        fields.put("encryptedDataKey", dataKey(name, fields.get("content")));
        published.put(name, fields);
        removals.add(name.file("DELETE", FILE, Map.of()));
        // Older clients name the public tenant with the empty text.
        boolean isEmpty = name.tenant().equals("public") && random.nextBoolean();
        return new Name(isEmpty ? "" : name.tenant(), name.group(), name.name()).file("POST", FILE, fields);
    }

    private List<Call> changeGrays(Name name, boolean mayRemove) {
        if (grays.get(name) == Grays.NONE || random.nextInt(4) == 0) {
            return List.of();
        }
        Map<String, String> fields = release(name);
        List<Call> ends;
        if (grays.get(name) == Grays.BETA || random.nextInt(3) == 0) {
            fields.put("betaIps", pick(random, "192.0.2.1", "192.0.2.9,192.0.2.10", "2001:db8::1,192.0.2.1"));
            ends = List.of(name.file("DELETE", FIRST_FILE, Map.of("beta", "true")));
        } else {
            String tag = TAGS.get(random.nextInt(1, TAGS.size()));
            fields.put("tag", tag);
            // The cluster expects the tag, and Nacos 3 the name of the gray release. Each ignores the other call.
            ends = List.of(
                    name.file("DELETE", FILE, Map.of("tag", tag)),
                    name.file("DELETE", FILE, Map.of("tag", "tag_" + tag)));
        }
        if (!removals.addAll(ends) && mayRemove && random.nextBoolean()) {
            return ends;
        }
        return List.of(name.file("POST", FILE, fields));
    }

    private Map<String, String> release(Name name) {
        var content = new StringBuilder(text(65_536));
        for (int parts = random.nextInt(4); parts > 0 || content.toString().isBlank(); parts--) {
            content.append(pick(
                    random,
                    "a=1\nb = 2\r\n",
                    "a: [",
                    "{\"a\": 1}",
                    "<a>",
                    "k=\\u12",
                    "\0",
                    "\uFEFF",
                    "'\\",
                    "${a}",
                    "\r\n--",
                    "\t\n",
                    "é"));
        }
        String text = content.toString();
        return new TreeMap<>(Map.of("content", text, "encryptedDataKey", dataKey(name, text)));
    }

    /// A new key always comes with a new encrypted text. Nacos' cache relies on that.
    private static String dataKey(Name name, String content) {
        return name.name().startsWith("cipher-") ? "key+/" + content.hashCode() + "=" : "";
    }

    /// Nacos' tables reject characters that need four bytes in UTF-8.
    private String text(int length) {
        return boundaries.text(length).replace("😀", "€");
    }
}
