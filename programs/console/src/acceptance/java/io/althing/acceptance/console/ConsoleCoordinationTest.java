package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static io.althing.acceptance.console.ConsoleBrowser.tab;
import static io.althing.acceptance.console.ConsoleBrowser.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AcquireResponse;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.BranchCall;
import io.althing.api.v1.BranchSpec;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.ConfigClient;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.ConfigFormat;
import io.althing.api.v1.ConfigNamespace;
import io.althing.api.v1.ConfigSource;
import io.althing.api.v1.ConfigStatus;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.ConsumerGroup;
import io.althing.api.v1.CounterChange;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.CreateZnode;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.GetTransactionRequest;
import io.althing.api.v1.Instance;
import io.althing.api.v1.InstanceHealth;
import io.althing.api.v1.InstanceId;
import io.althing.api.v1.KeepSessionAliveRequest;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.api.v1.ReportHealthRequest;
import io.althing.api.v1.ReportedRelease;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.RetryPolicy;
import io.althing.api.v1.SaveGroupRequest;
import io.althing.api.v1.ServicesGrpc;
import io.althing.api.v1.SessionsGrpc;
import io.althing.api.v1.SettleRequest;
import io.althing.api.v1.Settlement;
import io.althing.api.v1.TakeRequest;
import io.althing.api.v1.TopicMessage;
import io.althing.api.v1.TransactionKind;
import io.althing.api.v1.TransactionsGrpc;
import io.althing.api.v1.WriteZnodesRequest;
import io.althing.api.v1.ZnodeOperation;
import io.althing.api.v1.ZnodesGrpc;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Locks, elections, sessions, services, topics, configuration and transactions in the web console,
/// with a real cluster of three members.
class ConsoleCoordinationTest {
    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static ManagedChannel channel;
    private static long requests;

    @BeforeAll
    static void start() throws IOException {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(3);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", cluster.clientPort(0))
                .usePlaintext()
                .build();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            channel.shutdownNow();
            cluster.close();
        }
    }

    @BeforeEach
    void clearErrors() {
        browser.errors.clear();
    }

    @AfterEach
    void assertNoErrors() {
        assertThat(browser.errors).isEmpty();
    }

    private static Page open(int member, String page) {
        return browser.page(cluster.url(member) + "/ui/#/" + page);
    }

    private static LocksGrpc.LocksBlockingStub locks() {
        return LocksGrpc.newBlockingStub(channel);
    }

    /// All features are available soon after the members have connected.
    private static long session(String label) {
        long[] session = {0};
        Polling.await("sessions are served", () -> {
            try {
                session[0] = SessionsGrpc.newBlockingStub(channel)
                        .open(OpenSessionRequest.newBuilder()
                                .setLabel(label)
                                .setTtlSeconds(300)
                                .build())
                        .getSession();
                return true;
            } catch (io.grpc.StatusRuntimeException _) {
                return false;
            }
        });
        return session[0];
    }

    private static AcquireRequest acquire(long session, ResourceKind kind, String name, int permits) {
        return AcquireRequest.newBuilder()
                .setClaimant(Claimant.newBuilder().setSession(session).setOwner("main"))
                .setRequest(++requests)
                .addResources(Resource.newBuilder().setKind(kind).setName(name).setPermits(permits))
                .setSemaphorePermits(permits == 0 ? 0 : 3)
                .setValue(ByteString.copyFromUtf8("http://10.0.0.1:8080"))
                .setWaitMillis(-1)
                .build();
    }

    private static long hold(long session, ResourceKind kind, String name, int permits) {
        return locks().acquire(acquire(session, kind, name, permits)).getTokens(0);
    }

    private static ListenableFuture<AcquireResponse> queue(long session, ResourceKind kind, String name) {
        int waiting = look(kind, name);
        var future = LocksGrpc.newFutureStub(channel).acquire(acquire(session, kind, name, 0));
        Polling.await("it is in the queue", () -> look(kind, name) > waiting);
        return future;
    }

    private static int look(ResourceKind kind, String name) {
        return locks().look(LookRequest.newBuilder().setKind(kind).setName(name).build())
                .getWaitingTotal();
    }

    private static Locator row(Page page, String name) {
        return page.locator("[data-test=resources] tr[data-resource='" + name + "']");
    }

    @Test
    void holdersAndQueuesAreShownLive() throws Exception {
        long web = session("web-1 (10.0.0.1)");
        long batch = session("batch-7");
        long cron = session("cron");
        long token = hold(web, ResourceKind.LOCK, "jobs/nightly", 0);
        hold(web, ResourceKind.SEMAPHORE, "uploads", 2);
        hold(batch, ResourceKind.ELECTION, "scheduler", 0);
        hold(cron, ResourceKind.BARRIER, "phase-2", 1);
        var second = queue(batch, ResourceKind.LOCK, "jobs/nightly");
        queue(cron, ResourceKind.ELECTION, "scheduler");
        CountersGrpc.newBlockingStub(channel)
                .change(ChangeCounterRequest.newBuilder()
                        .setChange(CounterChange.ADD)
                        .setName("orders/id")
                        .setRequest(++requests)
                        .setOperand(41_000)
                        .build());
        try (Page page = open(1, "coordination")) {
            assertThat(row(page, "jobs/nightly")).containsText("web-1 (10.0.0.1)");
            assertThat(row(page, "jobs/nightly")).containsText(Long.toString(token));
            assertThat(row(page, "phase-2")).containsText("cron");
            row(page, "uploads").getByRole(AriaRole.BUTTON).click();
            assertThat(page.locator("[data-test=detail]")).containsText("of 3 permits");
            assertThat(page.locator("[data-test=holders]")).containsText("2 permits");
            row(page, "scheduler").getByRole(AriaRole.BUTTON).click();
            assertThat(page.locator("[data-test=holders]")).containsText("http://10.0.0.1:8080");
            assertThat(page.locator("[data-test=detail]")).containsText("Candidates: 1");
            row(page, "jobs/nightly").getByRole(AriaRole.BUTTON).click();
            assertThat(page.locator("[data-test=queue]")).containsText("batch-7");
            assertThat(page.locator("[data-test=queue]")).containsText(Pattern.compile("\\d s|min"));
            Locator sessions = page.locator("[data-test=sessions]");
            assertThat(sessions).containsText("batch-7");
            assertThat(sessions).containsText(Pattern.compile("[45] min \\d+ s"));
            assertThat(page.locator("[data-test=counters]")).containsText("41000");
            ConsoleBrowser.picture(page, "coordination");

            page.getByLabel("Kind").selectOption("election");
            assertThat(row(page, "jobs/nightly")).hasCount(0);
            assertThat(row(page, "scheduler")).isVisible();

            locks().release(ReleaseRequest.newBuilder()
                    .setClaimant(Claimant.newBuilder().setSession(web).setOwner("main"))
                    .setRequest(++requests)
                    .addResources(Resource.newBuilder().setName("jobs/nightly"))
                    .build());
            assertThat(second.get(10, TimeUnit.SECONDS).getAcquired()).isTrue();
            assertThat(page.locator("[data-test=holders]")).containsText("batch-7");
            assertThat(page.locator("[data-test=detail]")).containsText("Waiting: 0");
        }
        // The address contains the selected resource.
        try (Page page = open(2, "coordination?kind=ELECTION&name=scheduler")) {
            assertThat(page.locator("[data-test=holders]")).containsText("batch-7");
        }
    }

    @Test
    void aForcedReleaseNeedsTheNameAndIsAudited() throws Exception {
        long web = session("stuck-web");
        long batch = session("patient-batch");
        long token = hold(web, ResourceKind.LOCK, "stuck", 0);
        var next = queue(batch, ResourceKind.LOCK, "stuck");
        try (Page page = open(0, "coordination?kind=LOCK&name=stuck")) {
            page.locator("[data-test=holders]").getByText("Release by force").focus();
            page.keyboard().press("Enter");
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            assertThat(dialog).containsText("stuck-web main holds it with token " + token);
            assertThat(dialog).containsText("two clients can change a resource");
            Locator submit = dialog.locator("button[type=submit]");
            assertThat(submit).isDisabled();
            dialog.getByRole(AriaRole.TEXTBOX).fill("stuck");
            ConsoleBrowser.picture(page, "force-release");
            page.keyboard().press("Enter");
            assertThat(dialog).isHidden();
            assertThat(page.locator("[data-test=holders]")).containsText("patient-batch");
            assertThat(next.get(10, TimeUnit.SECONDS).getTokens(0)).isGreaterThan(token);
            // The session continues without the lock.
            SessionsGrpc.newBlockingStub(channel)
                    .keepAlive(
                            KeepSessionAliveRequest.newBuilder().setSession(web).build());
            assertThatThrownBy(() -> locks().release(ReleaseRequest.newBuilder()
                            .setClaimant(Claimant.newBuilder().setSession(web).setOwner("main"))
                            .setRequest(++requests)
                            .addResources(Resource.newBuilder().setName("stuck"))
                            .build()))
                    .hasMessageContaining("is not held by this owner");

            ConsoleBrowser.visit(page, "Audit");
            Locator row = page.locator("[data-test=audit] tr")
                    .filter(new Locator.FilterOptions().setHasText("lock.force-release"));
            assertThat(row).containsText("lock stuck");
            assertThat(row).containsText("with token " + token);
        }
    }

    @Test
    void nodesOfZooKeeperClientsAreShownWithTheirStat() throws IOException {
        var request = WriteZnodesRequest.newBuilder();
        for (String path : new String[] {"/app", "/app/config", "/app/<b>"}) {
            request.addOperations(ZnodeOperation.newBuilder()
                    .setCreate(
                            CreateZnode.newBuilder().setPath(path).setData(ByteString.copyFromUtf8("{\"size\": 3}"))));
        }
        Polling.await("znodes are served", () -> {
            try {
                return ZnodesGrpc.newBlockingStub(channel)
                                .write(request.build())
                                .getZxid()
                        > 0;
            } catch (io.grpc.StatusRuntimeException _) {
                return false;
            }
        });
        try (Page page = open(0, "keys")) {
            page.locator("[data-test=spaces]").getByText("ZooKeeper").click();
            Locator children = page.locator("[data-test=znodes]");
            children.getByText("app").click();
            assertThat(children).containsText("<b>");
            assertThat(page.locator("[data-test=znode]")).containsText("numChildren2");
            children.getByText("config").click();
            assertThat(page.locator("[data-test=znode]")).containsText("\"size\": 3");
            assertThat(page.locator("[data-test=znode]")).containsText("world:anyone:cdrwa");
            assertThat(page.locator("[data-test=znode-path]")).hasText("/app/config");
            assertThat(page.locator("[data-test=zookeeper-sessions]")).containsText("No sessions");
            ConsoleBrowser.picture(page, "znodes");
        }
    }

    @Test
    void anInstanceWithoutCallsShowsWhy() throws IOException {
        var services = ServicesGrpc.newBlockingStub(channel);
        for (int i = 1; i <= 2; i++) {
            var instance = Instance.newBuilder()
                    .setId(InstanceId.newBuilder().setName("orders-" + i))
                    .setService("orders")
                    .setHost("10.0.0." + i)
                    .setPort(8080)
                    .putLabels("zone", "a");
            var request =
                    RegisterInstanceRequest.newBuilder().setInstance(instance).build();
            Polling.await("services are served", () -> {
                try {
                    return services.register(request).getRevision() > 0;
                } catch (io.grpc.StatusRuntimeException _) {
                    return false;
                }
            });
        }
        var report = ReportHealthRequest.newBuilder()
                .setId(InstanceId.newBuilder().setNode("sdk-orders").setName("orders-2"))
                .setHealth(InstanceHealth.CRITICAL);
        services.reportHealth(report.setOutput("the queue is full").build());
        try (Page page = open(1, "services")) {
            Locator service = page.locator("[data-service=orders]");
            assertThat(service).containsText("1 of 2");
            service.getByRole(AriaRole.BUTTON).click();
            Locator failing = page.locator("[data-instance=orders-2]");
            assertThat(failing).containsText("the queue is full");
            Locator healthy = page.locator("[data-instance=orders-1]");
            assertThat(healthy).containsText("passing");
            ConsoleBrowser.picture(page, "services");

            services.reportHealth(report.setOutput("the queue <b>is full</b>").build());
            assertThat(failing).containsText("the queue <b>is full</b>");

            healthy.getByText("Drain").click();
            page.getByRole(AriaRole.DIALOG).locator("button[type=submit]").click();
            assertThat(healthy).containsText("draining");
            assertThat(service).containsText("0 of 2");
            healthy.getByText("Set up").click();
            assertThat(service).containsText("1 of 2");
        }
    }

    private static void send(String topic, String... texts) {
        MessagingGrpc.newBlockingStub(channel)
                .publish(PublishRequest.newBuilder()
                        .setTopic(topic)
                        .addAllMessages(Arrays.stream(texts)
                                .map(text -> TopicMessage.newBuilder()
                                        .setBody(ByteString.copyFromUtf8(text))
                                        .setTag("paid")
                                        .build())
                                .toList())
                        .build());
    }

    /// Takes one message of a topic.
    private static void settle(String topic, String group, Settlement.Outcome outcome) {
        var messaging = MessagingGrpc.newBlockingStub(channel);
        var taken = messaging.take(TakeRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setMaxMessages(1)
                .setWaitMillis(10_000)
                .build());
        messaging.settle(SettleRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .addSettle(Settlement.newBuilder()
                        .addHandles(taken.getMessages(0).getHandle())
                        .setOutcome(outcome))
                .build());
    }

    @Test
    void aTopicShowsItsMessagesAndWhatItsGroupsHaveLeft() {
        Polling.await("topics are served", () -> {
            try {
                return MessagingGrpc.newBlockingStub(channel)
                                .saveGroup(SaveGroupRequest.newBuilder()
                                        .setGroup(ConsumerGroup.newBuilder().setName("mail"))
                                        .build())
                                .getRevision()
                        > 0;
            } catch (io.grpc.StatusRuntimeException _) {
                return false;
            }
        });
        try (Page page = open(1, "topics")) {
            button(page, "Add topic").click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            dialog.getByRole(AriaRole.TEXTBOX).fill("all orders");
            dialog.locator("button[type=submit]").click();
            assertThat(dialog.getByRole(AriaRole.ALERT)).containsText("letters, digits");
            dialog.getByRole(AriaRole.TEXTBOX).fill("orders");
            dialog.locator("button[type=submit]").click();
            assertThat(dialog).isHidden();
            Locator messages = page.locator("[data-test=messages]");
            assertThat(messages).containsText("No messages");

            send("orders", "order 17 <b>is paid</b>", "order 18 is paid", "order 19 is paid");
            assertThat(messages).containsText("order 17 <b>is paid</b>");
            settle("orders", "billing", Settlement.Outcome.GIVEN_UP);
            assertThat(page.locator("[data-topic=orders]")).containsText("3 d, 1.0 GiB");
            assertThat(page.locator("[data-topic=orders]")).containsText("billing 2");
            assertThat(page.locator("[data-test=traffic]")).containsText("billing 2");
            assertThat(page.locator("[data-test=traffic]")).containsText(Pattern.compile("sent \\d"));

            page.locator("[data-topic='billing.dead-letters']")
                    .getByRole(AriaRole.BUTTON)
                    .click();
            assertThat(messages).containsText("order 17 <b>is paid</b>");
            Locator billing = page.locator("[data-group=billing]");
            billing.getByText("Deliver again").click();
            dialog.locator("button[type=submit]").click();
            assertThat(dialog).isHidden();
            for (int i = 0; i < 3; i++) {
                settle("orders", "billing", Settlement.Outcome.ACKNOWLEDGED);
            }
            assertThat(page.locator("[data-topic=orders]")).containsText("billing 0");
            assertThat(billing.getByText("Deliver again")).hasCount(0);
        }
        // Browsers report the refused request.
        browser.errors.removeIf(error -> error.contains("status of 400"));
    }

    private static long publish(ConfigNamespace namespace, String text) {
        return publish(namespace, ConfigFile.newBuilder().setText(text));
    }

    private static long publish(ConfigNamespace namespace, ConfigFile.Builder file) {
        var request = PublishConfigRequest.newBuilder()
                .addConfigs(PublishedConfig.newBuilder().setNamespace(namespace).setFile(file))
                .build();
        long[] revision = {0};
        Polling.await("configuration is served", () -> {
            try {
                revision[0] =
                        ConfigsGrpc.newBlockingStub(channel).publish(request).getRevision();
                return true;
            } catch (io.grpc.StatusRuntimeException _) {
                return false;
            }
        });
        return revision[0];
    }

    @Test
    void aFileIsEditedMergedReleasedToSomeAndRolledBack() throws IOException {
        var namespace = ConfigNamespace.newBuilder()
                .setApplication("orders")
                .setName("limits")
                .build();
        long first = publish(namespace, "timeout=1\n\n# pool\nsize=5\n");
        try (Page page = open(1, "configs")) {
            page.locator("[data-namespace='default/orders/default/default/limits']")
                    .getByRole(AriaRole.BUTTON)
                    .click();
            Locator text = page.locator("[data-test=config-text]");
            assertThat(text).containsText("timeout=1");

            // Another editor is faster: neither change is lost.
            button(page, "Edit").click();
            Locator editor = page.locator("[data-test=config-editor]");
            write(editor, "timeout=2\n\n# pool\nsize=5\n");
            publish(namespace, "timeout=1\n\n# pool\nsize=9\n");
            editor.getByText("Save as draft").click();
            assertThat(editor.getByRole(AriaRole.ALERT)).containsText("with 0 conflicts");
            assertThat(editor.locator(".cm-line")).hasText(new String[] {"timeout=2", "", "# pool", "size=9", ""});
            editor.getByText("Save as draft").click();
            Locator draft = page.locator("[data-test=draft]");
            assertThat(draft).containsText("timeout=2");
            button(page, "Release draft").click();
            button(page, "Confirm").click();
            assertThat(draft).hasCount(0);
            assertThat(text).containsText("timeout=2");

            // A canary that its clients refuse is halted, and the page shows why.
            button(page, "Edit").click();
            write(editor, "timeout=none\n");
            button(page, "Release to some").click();
            page.getByLabel("Percent of the other clients").fill("10");
            button(page, "Confirm").click();
            Locator canary = page.locator("[data-canary=canary]");
            assertThat(canary).containsText("Canary, release");
            assertThat(canary).isVisible();
            ConfigsGrpc.newBlockingStub(channel).report(refusal(namespace, session("orders-1")));
            assertThat(canary).containsText("<b>no number</b>");
            tab(page, "Clients").click();
            assertThat(page.locator("[data-test=config-clients]")).containsText("refused");

            tab(page, "History").click();
            page.locator("[data-release='" + first + "']")
                    .getByText("Roll back")
                    .click();
            button(page, "Confirm").click();
            tab(page, "Content").click();
            assertThat(text).containsText("size=5");
        }
    }

    @Test
    void aSyntaxErrorIsShownWithTheDifferenceBeforeClientsGetIt() throws IOException {
        var namespace = ConfigNamespace.newBuilder()
                .setApplication("gateway")
                .setName("ports")
                .build();
        publish(namespace, ConfigFile.newBuilder().setFormat(ConfigFormat.YAML).setText("port: 80\n"));
        var request =
                DescribeNamespaceRequest.newBuilder().setNamespace(namespace).build();
        try (Page page = open(1, "configs")) {
            page.locator("[data-namespace='default/gateway/default/default/ports']")
                    .getByRole(AriaRole.BUTTON)
                    .click();
            button(page, "Edit").click();
            Locator editor = page.locator("[data-test=config-editor]");
            write(editor, "port: [8080\n");
            editor.getByText("Release", new Locator.GetByTextOptions().setExact(true))
                    .click();

            Locator dialog = page.getByRole(AriaRole.DIALOG);
            assertThat(dialog.getByRole(AriaRole.ALERT)).containsText("not valid YAML in line 2");
            assertThat(dialog.locator(".removed")).containsText("port: 80");
            assertThat(dialog.locator(".added")).containsText("port: [8080");
            assertThat(button(page, "Confirm")).isDisabled();
            var released =
                    ConfigsGrpc.newBlockingStub(channel).describe(request).getRelease();
            assertThat(released.getFile().getText()).isEqualTo("port: 80\n");
            ConsoleBrowser.picture(page, "release-with-error");

            dialog.getByRole(AriaRole.CHECKBOX).check();
            button(page, "Confirm").click();
            assertThat(page.locator("[data-test=config-text]")).containsText("port: [8080");
        }
    }

    @Test
    void anEditKeepsTheEndsOfLinesAndUndoesNoLaterRelease() throws IOException {
        var namespace = ConfigNamespace.newBuilder()
                .setApplication("windows")
                .setName("limits")
                .build();
        publish(namespace, "a=1\r\nb=1\r\n");
        try (Page page = open(1, "configs")) {
            page.locator("[data-namespace='default/windows/default/default/limits']")
                    .getByRole(AriaRole.BUTTON)
                    .click();
            button(page, "Edit").click();
            Locator editor = page.locator("[data-test=config-editor]");
            write(editor, "a=2\nb=1\n");
            editor.getByText("Save as draft").click();
            assertThat(page.locator("[data-test=draft]")).containsText("a=2");
            var request = DescribeNamespaceRequest.newBuilder()
                    .setNamespace(namespace)
                    .build();
            var draft = ConfigsGrpc.newBlockingStub(channel).describe(request).getDraft();
            assertThat(draft.getFile().getText()).isEqualTo("a=2\r\nb=1\r\n");

            publish(namespace, "a=1\r\nb=9\r\n");
            assertThat(page.locator("[data-test=config-text]")).containsText("b=9");
            button(page, "Edit").click();
            editor.getByText("Release", new Locator.GetByTextOptions().setExact(true))
                    .click();
            button(page, "Confirm").click();
            assertThat(page.getByRole(AriaRole.DIALOG).getByRole(AriaRole.ALERT))
                    .containsText("was changed by another client");
        }
        browser.errors.removeIf(error -> error.contains("status of 400"));
    }

    private static ReportConfigRequest refusal(ConfigNamespace namespace, long session) {
        long canary = ConfigsGrpc.newBlockingStub(channel)
                .describe(DescribeNamespaceRequest.newBuilder()
                        .setNamespace(namespace)
                        .build())
                .getCanaries(0)
                .getRelease()
                .getRelease();
        return ReportConfigRequest.newBuilder()
                .setClient(ConfigClient.newBuilder().setId("orders-1"))
                .setLease(session)
                .addReleases(ReportedRelease.newBuilder()
                        .setSource(ConfigSource.newBuilder()
                                .setNamespace(namespace)
                                .setRelease(canary))
                        .setStatus(ConfigStatus.REFUSED)
                        .setMessage("<b>no number</b>"))
                .build();
    }

    @Test
    void aTransactionThatIsStuckIsFinishedByHand() throws IOException {
        // No such program is connected, so that the call fails after half of its timeout.
        var call = BranchCall.newBuilder()
                .setTarget("worker:bank")
                .setTimeoutMillis(2_000)
                .build();
        var begin = BeginTransactionRequest.newBuilder()
                .setId("order-7")
                .setKind(TransactionKind.SAGA)
                .setApplication("shop")
                .setRetry(RetryPolicy.newBuilder().setStuckAfter(1))
                .addBranches(BranchSpec.newBuilder().setName("pay").setForward(call))
                .build();
        Polling.await("transactions are served", () -> {
            try {
                return TransactionsGrpc.newBlockingStub(channel).begin(begin).getRevision() > 0;
            } catch (io.grpc.StatusRuntimeException _) {
                return false;
            }
        });
        var get = GetTransactionRequest.newBuilder().setId("order-7").build();
        Polling.await(
                "the call has failed",
                () -> TransactionsGrpc.newBlockingStub(channel)
                        .get(get)
                        .getBranches(0)
                        .getAnswer()
                        .contains("no program"));
        try (Page page = open(1, "transactions")) {
            page.getByRole(AriaRole.RADIO, new Page.GetByRoleOptions().setName("stuck"))
                    .click();
            page.locator("[data-transaction=order-7]")
                    .getByRole(AriaRole.BUTTON)
                    .click();
            Locator branch = page.locator("[data-branch=pay]");
            assertThat(branch).containsText("pending, stuck");
            assertThat(branch).containsText("no program with the name bank");
            assertThat(page.locator("[data-lane=pay] .failed.lasting")).isVisible();
            ConsoleBrowser.picture(page, "transactions");
            branch.getByText("Finish by hand").click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            dialog.getByRole(AriaRole.TEXTBOX).fill("paid in cash");
            page.keyboard().press("Enter");
            assertThat(branch).containsText("finished by hand");
            assertThat(page.locator("[data-lane=pay] .lasting")).hasCount(0);
            assertThat(page.locator("[data-lane=pay] small")).hasText(Pattern.compile("^[1-9].*\\ss$"));
            assertThat(page.locator("[data-test=course]")).containsText("committed");
            assertThat(page.locator("[data-transaction=order-7]")).hasCount(0);
        }
    }

    @Test
    void namesLabelsAndOwnersAreEscaped() {
        String attack = "<img src=x onerror=\"window.broken=1\">";
        String turned = "a\u202Eb\u0007c";
        long session = session(attack + turned);
        hold(session, ResourceKind.LOCK, "xss/" + attack, 0);
        hold(session, ResourceKind.ELECTION, "xss/" + turned, 0);
        try (Page page = open(0, "coordination?prefix=xss/")) {
            Locator resources = page.locator("[data-test=resources]");
            assertThat(resources).containsText("xss/" + attack);
            assertThat(resources).containsText("xss/a\\xe2\\x80\\xaeb\\x07c");
            resources.getByText("xss/" + attack).click();
            assertThat(page.locator("[data-test=name]")).hasText("xss/" + attack);
            page.locator("[data-test=holders]").getByText("Release by force").click();
            assertThat(page.getByRole(AriaRole.DIALOG)).containsText(attack);
            page.keyboard().press("Escape");
            assertThat(page.evaluate("() => window.broken === undefined")).isEqualTo(true);
            assertThat(page.locator("main img, main script")).hasCount(0);
        }
    }

    @Test
    void itSupportsChineseAndDarkMode() {
        long session = session("web");
        hold(session, ResourceKind.LOCK, "night", 0);
        try (Page page = open(0, "coordination?kind=LOCK&name=night")) {
            button(page, "中文").click();
            assertThat(page.locator("nav")).containsText("概览");
            assertThat(page.locator("[data-test=holders]")).containsText("强制收回");
            button(page, "自动").click();
            button(page, "浅色").click();
            assertThat(page.locator("html")).hasAttribute("data-theme", "dark");
            assertThat(page.locator("[data-test=sessions]")).containsText("会话");
        }
    }
}
