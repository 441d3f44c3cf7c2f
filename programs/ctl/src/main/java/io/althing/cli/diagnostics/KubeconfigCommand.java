package io.althing.cli.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Yaml;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// The command `kubeconfig`. It prints a kubeconfig file with which `kubectl` and other Kubernetes
/// clients can connect to the cluster. The file has one context for each member that responds.
public final class KubeconfigCommand extends CtlCommand {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final Argument<String> forUser =
            option("--for", "USER", "print the file of another user; needs the role root");
    private final Argument<Integer> ttlHours =
            option("--ttl", "HOURS", "how long the token is valid; 720 by default, at most 8760", 30 * 24);
    private final Argument<String> server =
            option("--server", "HOST:PORT", "where clients reach the first member, if not at its own host and port");

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        String path = "/kubernetes/kubeconfig?ttl=" + ttlHours.get() * 3600L
                + (forUser.get().isEmpty() ? "" : "&user=" + URLEncoder.encode(forUser.get(), UTF_8));
        Map<String, JsonNode> members = new LinkedHashMap<>();
        Set<String> failures = new LinkedHashSet<>();
        try (var client = new MemberHttpClient(commonOptions)) {
            for (String endpoint : commonOptions.addresses()) {
                try {
                    if (server.get().isEmpty() || members.isEmpty()) {
                        members.put(endpoint, client.console(endpoint, path));
                    }
                } catch (IOException e) {
                    String reason = Objects.requireNonNullElse(e.getMessage(), "it does not respond");
                    failures.add(
                            reason.contains(" answers 404")
                                    ? endpoint + " does not serve Kubernetes' API: start it with --protocols kubernetes"
                                    : endpoint + ": "
                                            + reason.replaceFirst(".* answers \\d+: ", "")
                                                    .replaceFirst("log in, or admit .*", "log in with --user NAME"));
                }
            }
        }
        if (members.isEmpty()) {
            throw CommandFailure.failed(String.join("; ", failures));
        }
        failures.forEach(commonOptions::printNote);
        print(members);
        return 0;
    }

    private void print(Map<String, JsonNode> members) throws IOException, GeneralSecurityException {
        JsonNode first = members.values().iterator().next();
        String user = first.has("user") ? "althing-" + first.get("user").asText() : "althing";
        List<Json> clusters = new ArrayList<>();
        List<Json> contexts = new ArrayList<>();
        for (var member : members.entrySet()) {
            String name = "althing-" + member.getValue().get("member").asText();
            clusters.add(named(name, "cluster", cluster(member.getKey(), member.getValue())));
            // Set a namespace in each context, because the fabric8 Kubernetes client has no default namespace of
            // its own.
            contexts.add(named(
                    name, "context", Json.of("cluster", name).with("user", user).with("namespace", "default")));
        }

        Json file = Json.of("apiVersion", "v1")
                .with("kind", "Config")
                .with("current-context", "althing-" + first.get("member").asText())
                .with("clusters", clusters)
                .with("contexts", contexts)
                .with("users", List.of(named(user, "user", credentials(first))));
        commonOptions.print(commonOptions.isStructured() ? commonOptions.format(file) : Yaml.of(file));
    }

    private static Json named(String name, String field, Json value) {
        return Json.of("name", name).with(field, value);
    }

    /// Returns the user's credentials for the file. While authentication is disabled, they contain
    /// a dummy token, because `kubectl` would otherwise prompt for a user name.
    private Json credentials(JsonNode access) throws IOException {
        Json user = Json.of("token", access.has("token") ? access.get("token").asText() : "authentication-is-off");
        Path certificate = commonOptions.certificate();
        Path key = commonOptions.key();
        if (certificate != null && key != null && forUser.get().isEmpty()) {
            if (!access.has("token")) {
                user.with("token", null);
            }
            user.with("client-certificate-data", base64(Files.readAllBytes(certificate)));
            user.with("client-key-data", base64(Files.readAllBytes(key)));
        } else if (certificate != null) {
            commonOptions.printNote("if the members demand client certificates, add that of " + forUser
                    + " with `kubectl config set-credentials`");
        }
        return user;
    }

    /// Returns the file's cluster entry for one member. The entry trusts the same authorities as
    /// this command. If this command is connected without TLS and has no `--cacert`, the entry
    /// trusts the certificate that the member has reported.
    private Json cluster(String endpoint, JsonNode access) throws IOException, GeneralSecurityException {
        // A member of version 1.1 reports no host.
        String host = access.has("host")
                ? access.get("host").asText()
                : UnixSocketRequest.isFor(endpoint)
                        ? "localhost"
                        : URI.create(endpoint.contains("://") ? endpoint : "http://" + endpoint)
                                .getHost();
        String url = "https://"
                + (server.get().isEmpty()
                        ? host + ":" + access.get("port").asInt()
                                + access.path("path").asText()
                        : server.get().replaceFirst("^https://", ""));
        Json cluster = Json.of("server", url);
        Path authorities = commonOptions.authorities();
        byte[] certificate =
                Base64.getDecoder().decode(access.get("certificate").asText());
        if (authorities != null) {
            cluster.with("certificate-authority-data", base64(Files.readAllBytes(authorities)));
        } else if (!endpoint.startsWith("https://")) {
            String pem = "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate)
                    + "\n-----END CERTIFICATE-----\n";
            cluster.with("certificate-authority-data", base64(pem.getBytes(UTF_8)));
        }
        List<String> names = names((X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate)));
        if (!names.isEmpty()
                && !names.contains(URI.create(url).getHost())
                && names.stream().noneMatch(name -> name.startsWith("*"))) {
            cluster.with("tls-server-name", names.getFirst());
        }
        return cluster;
    }

    private static List<String> names(X509Certificate certificate) throws CertificateParsingException {
        return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                .flatMap(Collection::stream)
                .filter(name ->
                        name.getFirst().equals(DNS_NAME) || name.getFirst().equals(IP_ADDRESS))
                .map(name -> name.get(1).toString())
                .toList();
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
