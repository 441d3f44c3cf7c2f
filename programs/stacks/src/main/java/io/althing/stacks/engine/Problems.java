package io.althing.stacks.engine;

import io.althing.client.error.AlthingException;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.StackException;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.provider.ProviderException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the failures of a plan or apply as messages for users. Thread-safe.
final class Problems {
    private final Set<String> lines = Collections.synchronizedSet(new LinkedHashSet<>());

    /// Wraps `work` so that its error messages begin with the file, line and address of the
    /// resource.
    static Runnable about(@Nullable ResourceConfig resource, Object address, Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (ProviderException | ValueException e) {
                throw at(resource, address, String.valueOf(e.getMessage()));
            }
        };
    }

    static StackException at(@Nullable ResourceConfig resource, Object address, String problem) {
        return new StackException((resource == null ? "" : resource.at() + ": ") + address + ": " + problem);
    }

    static String describe(Throwable failure) {
        return failure instanceof HclException
                        || failure instanceof StackException
                        || failure instanceof ProviderException
                        || failure instanceof AlthingException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }

    void add(Throwable failure) {
        if (failure instanceof HclException errors) {
            errors.diagnostics().forEach(each -> lines.add(each.toString()));
        } else {
            lines.add(describe(failure));
        }
    }

    void add(String line) {
        lines.add(line);
    }

    List<String> all() {
        return List.copyOf(lines);
    }

    void throwIfAny() {
        if (!lines.isEmpty()) {
            throw new StackException(all());
        }
    }
}
