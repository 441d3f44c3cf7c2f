package io.althing.golden;

import static io.althing.feature.config.state.ConfigOperation.ANY;
import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigOperation.ChangeCanaryRule;
import io.althing.feature.config.state.ConfigOperation.DeleteDraft;
import io.althing.feature.config.state.ConfigOperation.EndCanary;
import io.althing.feature.config.state.ConfigOperation.Publish;
import io.althing.feature.config.state.ConfigOperation.PutDataKey;
import io.althing.feature.config.state.ConfigOperation.PutSettings;
import io.althing.feature.config.state.ConfigOperation.ReleaseDraft;
import io.althing.feature.config.state.ConfigOperation.Remove;
import io.althing.feature.config.state.ConfigOperation.Report;
import io.althing.feature.config.state.ConfigOperation.ReviewDraft;
import io.althing.feature.config.state.ConfigOperation.RollBack;
import io.althing.feature.config.state.ConfigOperation.RunDue;
import io.althing.feature.config.state.ConfigOperation.SaveDraft;
import io.althing.feature.config.state.ConfigOperation.StartCanary;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceCopy;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Every operation and table of the feature `config`.

record ConfigScenario(Recording log) {
    private static final NamespaceId SHOP = NamespaceId.of("shop", "application");
    private static final NamespaceId COMMON = NamespaceId.of("platform", "common");

    void run() {
        write("ada", new PutSettings(COMMON, new NamespaceSettings("shared", true, SHOP, 0, 5, ""), ANY));
        write("ada", new PutDataKey(SHOP, new DataKey(1, "master", utf8("an example of a wrapped key")), ANY));
        write("ada", new Publish(COMMON, file(0), ANY, 0));
        write("ada", new Remove(COMMON, ANY));
        long first = write("ada", new Publish(SHOP, file(1), ANY, 0));
        write("ada", new Publish(SHOP, file(2), first, 0));
        write("ada", new RollBack(SHOP, first, ANY));

        write("ada", new StartCanary(SHOP, "promoted", file(3), rule(10), 0, 0, 0));
        long current = write("ada", new EndCanary(SHOP, "promoted", true));
        long canary = write("ada", new StartCanary(SHOP, "open", file(4), rule(10), 2, Recording.LONG.toMillis(), 0));
        write("ada", new ChangeCanaryRule(SHOP, "open", rule(50)));
        var client = new ConfigClient("shop-1", "192.0.2.1", "north", sorted("blue"));
        write("", new Report(SHOP, client, canary, ReportStatus.APPLIED, "fine", log.grantLease()));

        write("ada", new SaveDraft(COMMON, file(5), 0, ANY));
        write("ada", new DeleteDraft(COMMON, ANY));
        long draft = write("ada", new SaveDraft(SHOP, file(6), current, ANY));
        write("bob", new ReviewDraft(SHOP, draft, true));
        write("ada", new ReleaseDraft(SHOP, draft, log.laterMillis(), 0));
        write("", new RunDue());

        NamespaceId preview = SHOP.inCluster("preview");
        write("ada", new Publish(preview, file(7), ANY, 0));
        write("ada", new Remove(preview, ANY));
        write("", new ConfigOperation.DeleteEmpty(0));
        write("ada", new Publish(preview, file(8), ANY, 0));
        write("ada", new Remove(preview, ANY));

        var gray = new NamespaceCopy.CopiedCanary("canary", file(10), rule(0));
        var copy = new NamespaceCopy(
                NamespaceId.of("moved", "shared"), file(9), List.of(gray), file(11), file(12), true, "a copy");
        write("", new ConfigOperation.CopyNamespaces(List.of(copy), true));
    }

    private long write(String user, ConfigOperation operation) {
        long number = log.member.store().revision();
        var fingerprint = new ConfigRequest.Fingerprint("an example", SHOP);
        return log.write(
                        ConfigModule.MACHINE,
                        new ConfigRequest(user, "an example", number, List.of(operation), fingerprint))
                .revision();
    }

    private static NamespaceFile file(int number) {
        return new NamespaceFile(FileFormat.PROPERTIES, "timeout=" + number + "\n", Recording.LABELS);
    }

    private static CanaryRule rule(int percent) {
        return new CanaryRule(sorted("192.0.2.1"), sorted("blue"), sorted("north"), percent);
    }

    private static SortedSet<String> sorted(String text) {
        return new TreeSet<>(List.of(text));
    }
}
