package io.althing.stacks.state;

import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.stacks.StackException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The address of one instance of a resource or data source, such as
/// `module.net.local_file.hosts[0]`.
public record ResourceAddress(ModulePath module, boolean isData, String type, String name, InstanceKey key)
        implements Comparable<ResourceAddress> {
    private static final Pattern PART =
            Pattern.compile("([\\p{L}_][\\p{L}\\p{N}_-]*+)(?:\\[(?:(\\d{1,9})|(\"(?:[^\"\\\\]|\\\\.)*+\"))])?(\\.|$)");
    private static final Comparator<ResourceAddress> ORDER = Comparator.<ResourceAddress, String>comparing(
                    address -> address.module().toString())
            .thenComparing(address -> !address.isData())
            .thenComparing(ResourceAddress::type)
            .thenComparing(ResourceAddress::name)
            .thenComparing(ResourceAddress::key, InstanceKey.ORDER);

    /// Parses the address of a resource instance.
    ///
    /// @throws StackException if the text is not such an address
    public static ResourceAddress parse(String text) {
        List<ModulePath.Call> parts = parts(text);
        ModulePath module = ModulePath.ROOT;
        while (parts.size() > 2 && isWord(parts.getFirst(), "module")) {
            module = module.child(parts.get(1).name(), parts.get(1).key());
            parts = parts.subList(2, parts.size());
        }
        boolean isData = parts.size() == 3 && isWord(parts.getFirst(), "data");
        parts = parts.subList(isData ? 1 : 0, parts.size());
        if (parts.size() != 2
                || !parts.getFirst().key().equals(InstanceKey.NONE)
                || isWord(parts.getFirst(), "module")) {
            throw invalid(text);
        }
        return new ResourceAddress(
                module,
                isData,
                parts.get(0).name(),
                parts.get(1).name(),
                parts.get(1).key());
    }

    /// Splits an address of a resource or module at its dots.
    public static List<ModulePath.Call> parts(String text) {
        List<ModulePath.Call> parts = new ArrayList<>();
        Matcher part = PART.matcher(text);
        for (int at = 0; at < text.length() || parts.isEmpty(); at = part.end()) {
            if (!part.region(at, text.length()).lookingAt() || text.endsWith(".")) {
                throw invalid(text);
            }
            InstanceKey key = InstanceKey.NONE;
            if (part.group(2) != null) {
                key = new InstanceKey.Index(Integer.parseInt(part.group(2)));
            } else if (part.group(3) != null) {
                key = new InstanceKey.Name(unquote(part.group(3), text));
            }
            parts.add(new ModulePath.Call(part.group(1), key));
        }
        return parts;
    }

    private static String unquote(String quoted, String text) {
        try {
            return JsonTrees.asText(JsonDialect.LENIENT.parse(quoted))
                    .replace("$${", "${")
                    .replace("%%{", "%{");
        } catch (InvalidJsonException e) {
            throw invalid(text);
        }
    }

    private static boolean isWord(ModulePath.Call part, String word) {
        return part.equals(new ModulePath.Call(word, InstanceKey.NONE));
    }

    private static StackException invalid(String text) {
        return new StackException("'" + text + "' is no address; write it like local_file.a, local_file.a[0] or"
                + " module.m.local_file.a[\"key\"]");
    }

    public ResourceAddress withKey(InstanceKey other) {
        return new ResourceAddress(module, isData, type, name, other);
    }

    /// Returns the address without any keys, which names the block in the configuration.
    public String block() {
        return module.isRoot() ? local() : module.block() + "." + local();
    }

    /// Returns whether this address equals `target`, or belongs to the resource or module that
    /// `target` names. Only the last part of a target stands for all instances if it has no key.
    public boolean isWithin(List<ModulePath.Call> target) {
        List<ModulePath.Call> own = parts(toString());
        int last = target.size() - 1;
        return last < own.size()
                && own.subList(0, last).equals(target.subList(0, last))
                && (target.getLast().equals(own.get(last))
                        || isWord(target.getLast(), own.get(last).name()));
    }

    private String local() {
        return (isData ? "data." : "") + type + "." + name;
    }

    @Override
    public int compareTo(ResourceAddress other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return module.prefix() + local() + key;
    }
}
