package io.althing.bench.client;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/// Reads metrics of members.
public final class MemberMetrics {
    private MemberMetrics() {}

    /// Returns the sum of a metric over all members.
    ///
    /// @param counter the name of the metric, with the labels of one series, or without labels for
    ///     the sum of all its series
    public static double sum(List<String> endpoints, String counter) throws IOException {
        double sum = 0;
        try (HttpClient http = HttpClient.newHttpClient()) {
            for (String endpoint : endpoints) {
                HttpRequest page = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/metrics"))
                        .build();
                sum += value(
                        http.send(page, HttpResponse.BodyHandlers.ofString()).body(), counter);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return sum;
    }

    private static double value(String page, String counter) throws IOException {
        return page.lines()
                .filter(line -> line.startsWith(counter + " ") || line.startsWith(counter + "{"))
                .map(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow(() -> new IOException("no " + counter + " on the metrics page of a member"));
    }
}
