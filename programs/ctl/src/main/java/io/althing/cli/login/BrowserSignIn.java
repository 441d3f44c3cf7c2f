package io.althing.cli.login;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.PemSslContext;
import io.althing.cli.command.SavedLogin;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.JsonInput;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Signs a person in at the cluster's OpenID provider, with the authorisation code flow and PKCE.
/// The provider sends the browser back to a port on loopback, as RFC 8252 describes.
final class BrowserSignIn implements AutoCloseable {
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);

    /// Browsers open spare connections on which they send nothing.
    private static final int READ_MILLIS_MAX = 2_000;

    private static final int HEAD_BYTES_MAX = 64 << 10;

    /// A member may wait three times for the provider.
    private static final Duration PROVIDER_WAIT = Duration.ofSeconds(30);

    private final CommonOptions commonOptions;
    private final HttpClient http;

    BrowserSignIn(CommonOptions commonOptions) {
        this.commonOptions = commonOptions;
        this.http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(commonOptions.timeout())
                .sslContext(PemSslContext.of(commonOptions))
                .build();
    }

    /// Waits for the sign-in, and returns its session.
    ///
    /// @param port the port on loopback, or 0 for any
    SavedLogin run(int port, boolean opensBrowser) throws IOException, InterruptedException {
        try (var listener = new ServerSocket(port, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            String redirect = "http://127.0.0.1:" + listener.getLocalPort() + "/callback";
            JsonNode challenge = post("/sso/begin", Json.of("redirect_uri", redirect));
            String url = URI.create(challenge.get("url").asText()).toASCIIString();
            commonOptions.printNote("sign in with a browser on this machine, at " + url);
            if (opensBrowser && url.matches("https?://.*")) {
                openBrowser(url);
            }
            Map<String, String> answer =
                    awaitRedirect(listener, challenge.get("state").asText());
            if (!answer.containsKey("code")) {
                throw CommandFailure.failed("the provider has refused the sign-in: "
                        + EscapedText.cell(answer.getOrDefault("error_description", answer.getOrDefault("error", ""))));
            }
            JsonNode session = post(
                    "/sso/finish",
                    Json.of("code", answer.get("code"))
                            .with("verifier", challenge.get("verifier").asText())
                            .with("redirect_uri", redirect));
            return new SavedLogin(
                    commonOptions.addresses(),
                    session.get("user").asText(),
                    session.get("token").asText(),
                    Instant.ofEpochMilli(session.get("expires_millis").asLong()));
        }
    }

    private void openBrowser(String url) {
        String chosen = commonOptions.terminal().variable("BROWSER");
        String usual = System.getProperty("os.name", "").startsWith("Mac") ? "open" : "xdg-open";
        try {
            new ProcessBuilder(chosen.isEmpty() ? usual : chosen, url)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException _) {
            commonOptions.printNote("no browser could be started: open that address yourself");
        }
    }

    /// Returns the parameters of the first request with the right state. Any web page can send
    /// requests to this port, so other requests neither end the wait nor sign in.
    private static Map<String, String> awaitRedirect(ServerSocket listener, String state) throws IOException {
        long deadlineNanos = System.nanoTime() + WAIT_MAX.toNanos();
        listener.setSoTimeout(READ_MILLIS_MAX);
        while (System.nanoTime() - deadlineNanos < 0) {
            try (Socket browser = listener.accept()) {
                browser.setSoTimeout(READ_MILLIS_MAX);
                Map<String, String> parameters = readQuery(browser.getInputStream());
                boolean isOurs = state.equals(parameters.get("state"));
                String text = isOurs
                        ? "You can close this tab, and return to the terminal."
                        : "This is not the sign-in of ctl.";
                browser.getOutputStream()
                        .write(("HTTP/1.1 " + (isOurs ? "200 OK" : "400 Bad Request")
                                        + "\r\nContent-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                                        + text.length() + "\r\n\r\n" + text)
                                .getBytes(StandardCharsets.US_ASCII));
                if (isOurs) {
                    return parameters;
                }
            } catch (SocketTimeoutException | SocketException | IllegalArgumentException _) {
                // No browser has connected yet, or the connection was not the expected one.
            }
        }
        throw CommandFailure.failed(
                "the sign-in was not finished within " + WAIT_MAX.toMinutes() + " minutes: run `ctl login` again");
    }

    private static Map<String, String> readQuery(InputStream in) throws IOException {
        var head = new StringBuilder();
        for (int each = in.read(); each >= 0 && head.length() < HEAD_BYTES_MAX; each = in.read()) {
            if (head.append((char) each).indexOf("\r\n\r\n", head.length() - 4) >= 0) {
                break;
            }
        }
        Matcher line = Pattern.compile("GET /callback\\?(\\S*) ").matcher(head);
        var parameters = new TreeMap<String, String>();
        for (String pair : (line.lookingAt() ? line.group(1) : "").split("&", -1)) {
            String[] parts = pair.split("=", 2);
            parameters.put(parts[0], parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return parameters;
    }

    /// Sends a request to the first member that responds.
    private JsonNode post(String path, Json body) throws InterruptedException {
        var failures = new ArrayList<String>();
        for (String address : commonOptions.addresses()) {
            URI url = URI.create((address.contains("://") ? "" : "http://") + address.replaceFirst("/$", "") + path);
            try {
                boolean isProtected = url.getScheme().equals("https")
                        || (url.getScheme().equals("http")
                                && InetAddress.getByName(url.getHost()).isLoopbackAddress());
                if (!isProtected) {
                    throw CommandFailure.misused(
                            "a sign-in needs an https endpoint or an http endpoint on loopback, not " + address);
                }
                var request = HttpRequest.newBuilder(url)
                        .timeout(commonOptions.timeout().plus(PROVIDER_WAIT))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
                HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
                JsonNode answer = JsonInput.parse(response.body());
                if (response.statusCode() == 200) {
                    return answer;
                }
                throw CommandFailure.failed(
                        (answer.has("message") ? answer.get("message").asText() : answer)
                                + "; `ctl login --user NAME` logs in with a password");
            } catch (IOException | IllegalArgumentException e) {
                failures.add(address + " (" + e.getClass().getSimpleName() + ")");
            }
        }
        throw CommandFailure.failed("no member responds: " + String.join(", ", failures) + "; check --endpoints");
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
