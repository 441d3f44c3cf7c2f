package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Waiting;
import io.althing.testkit.TestCluster;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.assertj.core.api.SoftAssertions;

/// Follows every field of a native call's messages. The fields come from the descriptors, so a new
/// one fails the check until it travels, or until a test names it with a reason.
///
/// A field reaches the SDK or `ctl` if another value in it changes their result. This needs no
/// table of the names that each layer has for the field.
final class FieldTrace {
    static final String PASSWORD = "r00t";

    /// These fields describe the response and not a record. Tests of paging cover the second one.
    private static final List<String> ENVELOPE = List.of("revision", "next_page");

    private final URI member;
    private final MethodDescriptor<? extends Message, ? extends Message> method;

    // Reasons by paths. A path of a message stands for all its fields.
    private final Map<String, String> unset = new LinkedHashMap<>();
    private final Map<String, String> notInSdk = new LinkedHashMap<>();
    private final Map<String, String> notInCtl = new LinkedHashMap<>();

    /// @param member of a cluster whose user `root` has the [#PASSWORD]
    FieldTrace(URI member, MethodDescriptor<? extends Message, ? extends Message> method) {
        this.member = member;
        this.method = method;
    }

    /// Names fields that may keep their default value in this call.
    FieldTrace unset(String reason, String... paths) {
        return named(unset, reason, paths);
    }

    /// Names fields of the response that the SDK leaves out, and therefore `ctl` too.
    FieldTrace notInSdk(String reason, String... paths) {
        return named(notInSdk, reason, paths);
    }

    /// Names fields of the response that the SDK returns and `ctl` leaves out.
    FieldTrace notInCtl(String reason, String... paths) {
        return named(notInCtl, reason, paths);
    }

    private FieldTrace named(Map<String, String> reasons, String reason, String... paths) {
        List.of(paths).forEach(path -> reasons.put(path, reason));
        return this;
    }

    /// Makes a change, checks that the SDK has set every field of its request, and returns the
    /// result.
    <T> T write(Function<Althing, T> call) throws IOException {
        try (var proxy = new ChangingProxy(member, method)) {
            T result = run(proxy, call);
            assertThat(unsetFields(proxy.requests))
                    .as("fields of %s that the SDK does not set", method.getFullMethodName())
                    .isEmpty();
            return result;
        }
    }

    /// Checks that the member sets every field of the response, and that each reaches the result of
    /// `call` and the JSON output of `command`. Returns that result.
    <T> T read(Function<Althing, T> call, String command) throws IOException {
        try (var proxy = new ChangingProxy(member, method)) {
            T result = run(proxy, call);
            var softly = new SoftAssertions();
            String name = method.getFullMethodName();
            softly.assertThat(unsetFields(proxy.responses))
                    .as("fields of %s that the member does not set", name)
                    .isEmpty();
            List<String> fields = paths(proxy.responses);
            List<String> lostInCtl = lost(proxy, fields, () -> run(proxy, command));
            // What reaches ctl has passed through the SDK.
            List<String> lostInSdk = lost(proxy, lostInCtl, () -> run(proxy, call));
            softly.assertThat(differences(lostInSdk, notInSdk, fields))
                    .as("fields of %s in the SDK", name)
                    .isEmpty();
            softly.assertThat(differences(without(lostInCtl, lostInSdk::contains), notInCtl, fields))
                    .as("fields of %s in ctl %s", name, command)
                    .isEmpty();
            softly.assertAll();
            return result;
        }
    }

    /// Like [#write], for a client that keeps its connection, as one with a session does.
    <T> T send(Function<Althing, T> call) throws IOException {
        try (var proxy = new GrpcProxy(member, method);
                Althing althing = connect(proxy, AlthingOptions.defaults())) {
            T result = call.apply(althing);
            awaitAllSet(proxy.requests, "the SDK");
            return result;
        }
    }

    /// Checks that the SDK and the member each set every field in at least one message, and that
    /// every field of the first response with content reaches the result of `call`. Returns that
    /// result. Streams that `call` leaves open continue until all fields are set.
    <T> T receive(Function<Althing, T> call) throws IOException {
        try (var proxy = new GrpcProxy(member, method)) {
            T result;
            try (Althing althing = connect(proxy, AlthingOptions.defaults())) {
                result = call.apply(althing);
                awaitAllSet(proxy.requests, "the SDK");
                awaitAllSet(proxy.responses, "the member");
            }
            List<String> fields = paths(proxy.responses);
            Message first = proxy.responses.stream()
                    .filter(each -> each.getSerializedSize() > 0)
                    .findFirst()
                    .orElseThrow();
            // A proxy of its own keeps late messages of the real stream out of the comparison.
            try (var replaying = new GrpcProxy(member, method)) {
                replaying.replay(first);
                List<String> lost = lost(replaying, fields, () -> {
                    try (Althing althing = connect(replaying, AlthingOptions.defaults())) {
                        return call.apply(althing);
                    }
                });
                assertThat(differences(lost, notInSdk, fields))
                        .as("fields of %s in the SDK", method.getFullMethodName())
                        .isEmpty();
            }
            return result;
        }
    }

    private void awaitAllSet(List<Message> messages, String sender) {
        try {
            Waiting.until(() -> unsetFields(messages).isEmpty());
        } catch (AssertionError e) {
            throw new AssertionError(
                    "fields of %s that %s does not set: %s"
                            .formatted(method.getFullMethodName(), sender, unsetFields(messages)),
                    e);
        }
    }

    private List<String> unsetFields(List<Message> messages) {
        return without(paths(messages), path -> isNamed(path, unset) || isSet(messages, path));
    }

    private List<String> paths(List<Message> messages) {
        assertThat(messages)
                .as("successful calls of %s", method.getFullMethodName())
                .isNotEmpty();
        return without(MessageFields.paths(messages.getFirst().getDescriptorForType()), ENVELOPE::contains);
    }

    private static boolean isSet(List<Message> messages, String path) {
        return messages.stream().anyMatch(each -> MessageFields.isSet(each, path));
    }

    /// Returns the fields whose value makes no difference to a reader.
    private static List<String> lost(MessageProxy proxy, List<String> fields, Supplier<?> reader) {
        proxy.responses.clear();
        proxy.changeResponses(response -> response);
        Object original = reader.get();
        assertThat(reader.get()).as("the result of an unchanged response").isEqualTo(original);
        List<Message> responses = List.copyOf(proxy.responses);
        return without(fields, path -> {
            boolean isAdding = !isSet(responses, path);
            UnaryOperator<Message> change = response -> MessageFields.changed(response, path, isAdding);
            proxy.changeResponses(change);
            Object changed = reader.get();
            if (!isAdding) {
                return !changed.equals(original);
            }
            // The first change may have added the message that has the field, which shows by itself.
            proxy.changeResponses(response -> change.apply(change.apply(response)));
            return !changed.equals(reader.get());
        });
    }

    private static List<String> differences(List<String> lost, Map<String, String> reasons, List<String> fields) {
        List<String> differences = new ArrayList<>();
        without(lost, path -> isNamed(path, reasons)).forEach(path -> differences.add(path + " is lost"));
        without(fields, path -> lost.contains(path) || !isNamed(path, reasons))
                .forEach(path -> differences.add(path + " arrives, but is named as left out"));
        return differences;
    }

    private static boolean isNamed(String path, Map<String, String> reasons) {
        return reasons.keySet().stream().anyMatch(named -> path.equals(named) || path.startsWith(named + "."));
    }

    private static List<String> without(List<String> paths, Predicate<String> isLeftOut) {
        return paths.stream().filter(isLeftOut.negate()).toList();
    }

    private static <T> T run(ChangingProxy proxy, Function<Althing, T> call) {
        try (Althing althing = connect(proxy, AlthingOptions.defaults().shortLived())) {
            return call.apply(althing);
        }
    }

    private static Althing connect(MessageProxy proxy, AlthingOptions options) {
        return Althing.connect(
                List.of(proxy.endpoint()), options.login("root", PASSWORD).lazily());
    }

    private static String run(ChangingProxy proxy, String command) {
        var ran = new CliRunner()
                .with("ALTHING_ENDPOINTS", proxy.endpoint())
                .with("ALTHING_PASSWORD", PASSWORD)
                .as("root")
                .run((command + " -o json").split(" "));
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    /// Adds the administrators `root` and `ann`. Without authentication, the fields with users stay
    /// empty.
    static void enableAuthentication(TestCluster cluster) {
        try (Althing anonymous = cluster.connect()) {
            anonymous.access().addRole("root").await();
            anonymous.access().addUser("ann", PASSWORD).await();
            anonymous.access().grantRole("ann", "root").await();
        }
        cluster.enableAuthentication(PASSWORD);
    }

    static Althing connect(TestCluster cluster, String user) {
        return Althing.connect(
                List.of(cluster.url(0)), AlthingOptions.defaults().login(user, PASSWORD));
    }
}
