package io.althing.chaos.lock;

import io.althing.client.coordination.Grant;
import io.althing.client.error.StaleTokenException;
import io.althing.client.guard.Fence;
import io.althing.client.guard.HttpGuard;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/// A lock-protected number that is stored outside the cluster, in the [RegisterServer]. Only
/// fencing tokens protect it from a former holder.
public record ProtectedRegister(URI register) implements ProtectedResource {
    /// The HTTP header that says whether the holder's last check found its grant safe.
    public static final String BELIEF = "Believed-Safe";

    public static final int STALE = 409;

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private HttpRequest.Builder request(Grant grant) {
        Fence fence = Fence.of(grant);
        return HttpGuard.with(HttpRequest.newBuilder(register.resolve("/" + fence.name())), fence);
    }

    private String ask(HttpRequest request) {
        try {
            HttpResponse<String> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() == STALE) {
                throw new StaleTokenException(answer.body(), null);
            }
            return answer.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public long read(Grant grant) {
        return Long.parseLong(ask(request(grant).GET().build()));
    }

    @Override
    public void write(Grant grant, long number, boolean isSafe) {
        ask(request(grant)
                .header(BELIEF, Boolean.toString(isSafe))
                .POST(HttpRequest.BodyPublishers.ofString(Long.toString(number)))
                .build());
    }
}
