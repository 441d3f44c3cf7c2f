package io.althing.platform.activity.view;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.UsedName;
import io.althing.platform.activity.ClientId;
import io.althing.platform.activity.ClientSnapshot;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.scope.WorkScope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Stream;

/// Converts the entries of a member's record into messages, and adds up such messages.
final class ViewMessages {
    private ViewMessages() {}

    static ClientIdentity identity(ClientId id, String team) {
        return ClientIdentity.newBuilder()
                .setProtocol(id.protocol())
                .setUser(id.user())
                .setApplication(id.application())
                .setAddress(id.address())
                .setLibrary(id.library())
                .setTeam(team)
                .build();
    }

    static UsedName name(ReportedName name, boolean isSummary) {
        return UsedName.newBuilder()
                .setKind(name.kind().label())
                .setName(ByteStrings.toByteString(name.name()))
                .setIsPrefix(name.isPrefix())
                .setIsSummary(isSummary)
                .build();
    }

    static NameUse.Builder use(ClientSnapshot.Use use) {
        return NameUse.newBuilder()
                .setName(name(use.name(), use.isSummary()))
                .setType(NameUse.Type.valueOf(use.name().type().name()))
                .setRequests(use.requests())
                .setOpen(use.open())
                .setFirstMillis(use.firstMillis())
                .setLastMillis(use.lastMillis());
    }

    /// Adds up the uses that have the same name, type and client. The order is not defined.
    static List<NameUse> merged(Stream<NameUse> uses) {
        return merged(
                uses,
                each -> List.of(each.getName(), each.getType(), each.getClient()),
                (one, other) -> one.toBuilder()
                        .setRequests(one.getRequests() + other.getRequests())
                        .setOpen(one.getOpen() + other.getOpen())
                        .setFirstMillis(Math.min(one.getFirstMillis(), other.getFirstMillis()))
                        .setLastMillis(Math.max(one.getLastMillis(), other.getLastMillis()))
                        .build());
    }

    /// Combines the entries that have the same key.
    static <T> List<T> merged(Stream<T> entries, Function<T, Object> keyOf, BinaryOperator<T> sum) {
        Map<Object, T> byKey = new LinkedHashMap<>();
        entries.forEach(each -> {
            WorkScope.step();
            byKey.merge(keyOf.apply(each), each, sum);
        });
        return List.copyOf(byKey.values());
    }

    /// Returns the first entries of a stream, and notes in the coverage if there are more.
    static <T> List<T> first(Stream<T> entries, int limit, ActivityCoverage.Builder coverage) {
        List<T> first = entries.limit(limit + 1L).toList();
        if (first.size() > limit) {
            coverage.setIsTruncated(true);
        }
        return first.subList(0, Math.min(limit, first.size()));
    }

    /// Returns the limit of a request.
    ///
    /// @throws IllegalArgumentException if the limit is negative or too high
    static int limit(int requested, int usual, int max) {
        if (requested < 0 || requested > max) {
            throw new IllegalArgumentException("the limit must be 1 to " + max + ", or 0 for " + usual);
        }
        return requested == 0 ? usual : requested;
    }

    /// Returns the beginning of the period that a request asks for.
    ///
    /// @throws IllegalArgumentException if the period is negative
    static long fromMillis(long nowMillis, long periodMillis) {
        if (periodMillis < 0) {
            throw new IllegalArgumentException("the period must not be negative");
        }
        return periodMillis == 0 ? 0 : nowMillis - periodMillis;
    }
}
