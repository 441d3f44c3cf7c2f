package io.althing.cli.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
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
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// The command `kubeconfig`. It prints a kubeconfig file with which `kubectl` and other Kubernetes
/// clients can connect to the cluster. The file has one context for each member that responds.
public final class KubeconfigCommand implements Callable<Integer>, HasArguments {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private final CommonOptions commonOptions;
    private String forUser = "";
    private String server = "";
    private int ttlHours = 30 * 24;

    public KubeconfigCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.option(
                "--for", "USER", "print the file of another user; needs the role root", value -> forUser = value);
        arguments.option(
                "--ttl",
                "HOURS",
                "how long the token is valid; 720 by default, at most 8760",
                Integer.class,
                value -> ttlHours = value);
        arguments.option(
                "--server",
                "HOST:PORT",
                "where clients reach the first member, if not at its own host and port",
                value -> server = value);
    }

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        String path = "/kubernetes/kubeconfig?ttl=" + ttlHours * 3600L
                + (forUser.isEmpty() ? "" : "&user=" + URLEncoder.encode(forUser, UTF_8));
        Map<String, JsonObject> members = new LinkedHashMap<>();
        Set<String> failures = new LinkedHashSet<>();
        try (var client = new MemberHttpClient(commonOptions)) {
            for (String endpoint : commonOptions.addresses()) {
                try {
                    if (server.isEmpty() || members.isEmpty()) {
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

    private void print(Map<String, JsonObject> members) throws IOException, GeneralSecurityException {
        JsonObject first = members.values().iterator().next();
        String user = first.has("user") ? "althing-" + first.get("user").getAsString() : "althing";
        JsonArray clusters = new JsonArray();
        JsonArray contexts = new JsonArray();
        for (var member : members.entrySet()) {
            String name = "althing-" + member.getValue().get("member").getAsString();
            clusters.add(named(name, "cluster", cluster(member.getKey(), member.getValue())));
            // Set a namespace in each context, because the fabric8 Kubernetes client has no default namespace of
            // its own.
            contexts.add(named(name, "context", Json.object("cluster", name, "user", user, "namespace", "default")));
        }
        JsonArray users = new JsonArray();
        users.add(named(user, "user", credentials(first)));
        JsonObject file = Json.object(
                "apiVersion",
                "v1",
                "kind",
                "Config",
                "current-context",
                "althing-" + first.get("member").getAsString());
        file.add("clusters", clusters);
        file.add("contexts", contexts);
        file.add("users", users);
        commonOptions.print(commonOptions.isStructured() ? commonOptions.format(file) : Yaml.of(file));
    }

    private static JsonObject named(String name, String field, JsonObject value) {
        JsonObject entry = Json.object("name", name);
        entry.add(field, value);
        return entry;
    }

    /// Returns the user's credentials for the file. While authentication is disabled, they contain
    /// a dummy token, because `kubectl` would otherwise prompt for a user name.
    private JsonObject credentials(JsonObject access) throws IOException {
        JsonObject user =
                Json.object("token", access.has("token") ? access.get("token").getAsString() : "authentication-is-off");
        Path certificate = commonOptions.certificate();
        Path key = commonOptions.key();
        if (certificate != null && key != null && forUser.isEmpty()) {
            if (!access.has("token")) {
                user.remove("token");
            }
            user.addProperty("client-certificate-data", base64(Files.readAllBytes(certificate)));
            user.addProperty("client-key-data", base64(Files.readAllBytes(key)));
        } else if (certificate != null) {
            commonOptions.printNote("if the members demand client certificates, add that of " + forUser
                    + " with `kubectl config set-credentials`");
        }
        return user;
    }

    /// Returns the file's cluster entry for one member. The entry trusts the same authorities as
    /// this command. If this command is connected without TLS and has no `--cacert`, the entry
    /// trusts the certificate that the member has reported.
    private JsonObject cluster(String endpoint, JsonObject access) throws IOException, GeneralSecurityException {
        String host = UnixSocketRequest.isFor(endpoint)
                ? "localhost"
                : URI.create(endpoint.contains("://") ? endpoint : "http://" + endpoint)
                        .getHost();
        String url = "https://"
                + (server.isEmpty()
                        ? host + ":" + access.get("port").getAsInt()
                        : server.replaceFirst("^https://", ""));
        JsonObject cluster = Json.object("server", url);
        Path authorities = commonOptions.authorities();
        byte[] certificate =
                Base64.getDecoder().decode(access.get("certificate").getAsString());
        if (authorities != null) {
            cluster.addProperty("certificate-authority-data", base64(Files.readAllBytes(authorities)));
        } else if (!endpoint.startsWith("https://")) {
            String pem = "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate)
                    + "\n-----END CERTIFICATE-----\n";
            cluster.addProperty("certificate-authority-data", base64(pem.getBytes(UTF_8)));
        }
        List<String> names = names((X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate)));
        if (!names.isEmpty()
                && !names.contains(URI.create(url).getHost())
                && names.stream().noneMatch(name -> name.startsWith("*"))) {
            cluster.addProperty("tls-server-name", names.getFirst());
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
