package io.althing.agent.files;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.hcl.legacy.LegacyHcl;
import io.althing.format.hcl.legacy.LegacyHcl.Item;
import io.althing.format.hcl.legacy.LegacyHcl.Member;
import io.althing.format.hcl.legacy.LegacyHcl.Members;
import io.althing.format.hcl.legacy.LegacyHcl.Scalar;
import io.althing.format.hcl.legacy.LegacyHcl.Sequence;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The services and checks that are defined in the `*.hcl` and `*.json` files of a directory.
///
/// @param definitions the definitions by [Definition#key], with services before checks
/// @param ignored the names of all other settings, each with the file that contains it
public record ServiceFiles(Map<String, Definition> definitions, List<String> ignored) {
    @Limit(of = "file in the configuration directory of an agent", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// The definition of one service or one check.
    ///
    /// @param kind `service` or `check`, as in the paths of the API
    /// @param body the JSON body of the registration request
    /// @param token the token to register it with; empty to use the agent's token
    public record Definition(String kind, String id, String body, String token, String file) {
        public String key() {
            return kind + "/" + id;
        }

        @Override
        public String toString() {
            return kind + " " + id + " in " + file;
        }
    }

    /// Reads and parses all configuration files of a directory.
    ///
    /// @throws IOException if a file cannot be read or is invalid; the message names the file
    public static ServiceFiles read(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("--config-dir " + directory + " is not a directory");
        }
        List<Definition> all = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(ServiceFiles::isConfiguration).sorted().toList()) {
                read(file, all, ignored);
            }
        }
        // Sort services before checks, because a check can belong to a service that a later file defines.
        all.sort(Comparator.comparing(Definition::kind).reversed());
        Map<String, Definition> definitions = new LinkedHashMap<>();
        for (Definition each : all) {
            Definition other = definitions.put(each.key(), each);
            if (other != null) {
                throw new IOException(each + " has the same ID as in " + other.file() + ": change one of the two IDs");
            }
        }
        return new ServiceFiles(definitions, ignored);
    }

    private static boolean isConfiguration(Path file) {
        return Files.isRegularFile(file) && file.toString().matches(".*\\.(hcl|json)");
    }

    private static void read(Path file, List<Definition> definitions, List<String> ignored) throws IOException {
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException(file + " has more than 1 MiB: split it");
        }
        try {
            for (Member member : LegacyHcl.parse(Files.readString(file)).members()) {
                if (!member.name().matches("(service|check)s?")) {
                    UnenforcedProtections.check(member.name(), member.item());
                    ignored.add(member.name() + " in " + file);
                    continue;
                }
                for (JsonNode each : elements(member.item())) {
                    definitions.add(definition(member.name().replaceFirst("s$", ""), each, file));
                }
            }
        } catch (IllegalArgumentException | ApiException | CharacterCodingException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    private static Definition definition(String kind, JsonNode json, Path file) {
        JsonFields fields =
                (kind.equals("service") ? BodySchema.AGENT_SERVICE : BodySchema.AGENT_CHECK).read(json, kind);
        String id = kind.equals("check")
                ? CheckJson.id(fields, fields.text("Name"))
                : fields.text(fields.text("ID").isEmpty() ? "Name" : "ID");
        if (id.isEmpty()) {
            throw new IllegalArgumentException("a " + kind + " has no name");
        }
        json.properties().removeIf(field -> field.getKey().equalsIgnoreCase("token"));
        return new Definition(kind, id, JsonTrees.write(json), fields.text("Token"), file.toString());
    }

    private static ArrayNode elements(Item item) {
        var list = JsonTrees.array();
        (item instanceof Sequence(var items) ? items : List.of(item)).forEach(each -> list.add(json(each)));
        return list;
    }

    private static JsonNode json(Item item) {
        return switch (item) {
            case Scalar(var value) -> JsonTrees.of(value);
            case Sequence _ -> elements(item);
            case Members(var members) -> object(members);
        };
    }

    /// Converts an HCL block to JSON. Nested `check` and `checks` blocks are collected into one
    /// list. Other nested blocks with the same name are merged.
    private static ObjectNode object(List<Member> members) {
        var object = JsonTrees.object();
        var checks = JsonTrees.array();
        for (Member member : members) {
            JsonNode value = json(member.item());
            if (member.name().matches("(?i)checks?") && !JsonTrees.isScalar(value)) {
                checks.addAll(elements(member.item()));
            } else if (object.get(member.name()) instanceof ObjectNode earlier && value instanceof ObjectNode more) {
                more.forEachEntry(earlier::set);
            } else {
                object.set(member.name(), value);
            }
        }
        if (!checks.isEmpty()) {
            object.set("checks", checks);
        }
        return object;
    }
}
