package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.ClusterMember;
import io.althing.client.error.AlthingException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Sends a request to several members, one after another. The members are those of `--endpoints`
/// or, with `--cluster`, all members of the cluster.
public final class MemberQuery extends ArgumentGroup {
    private final Argument<Boolean> isCluster =
            flag("--cluster", "all members of the cluster, instead of those of --endpoints");

    /// The result of the request to one member.
    ///
    /// @param answer the member's response; empty if the request failed
    /// @param failure the reason why the request failed; empty on success
    public record Response<T>(String endpoint, Optional<T> answer, String failure) {
        /// Returns the endpoint with the fields of the answer, or with the error.
        Json json(Function<T, Json> fields) {
            return Json.of("endpoint", endpoint).withAll(answer.map(fields).orElse(Json.of("error", failure)));
        }
    }

    /// Sends a request to each member, and passes on each result.
    ///
    /// @return whether all members responded
    public <T> boolean ask(CommonOptions commonOptions, Function<Althing, T> request, Consumer<Response<T>> then) {
        boolean allResponded = true;
        for (String endpoint : endpoints(commonOptions)) {
            Response<T> response;
            try (Althing althing = commonOptions.connectForDiagnosis(endpoint)) {
                response = new Response<>(endpoint, Optional.of(request.apply(althing)), "");
            } catch (AlthingException e) {
                response = new Response<>(endpoint, Optional.empty(), CommandFailure.explain(e));
                allResponded = false;
            }
            then.accept(response);
        }
        return allResponded;
    }

    private List<String> endpoints(CommonOptions commonOptions) {
        if (!isCluster.get()) {
            return commonOptions.addresses();
        }
        return commonOptions.lastKnownMembers().stream()
                .map(MemberQuery::endpoint)
                .toList();
    }

    private static String endpoint(ClusterMember member) {
        return member.clientUrls().stream()
                .findFirst()
                .orElseThrow(() -> CommandFailure.failed("member " + Long.toHexString(member.id())
                        + " has no addresses for clients, because it has not been started yet; name the others"
                        + " with --endpoints"));
    }
}
