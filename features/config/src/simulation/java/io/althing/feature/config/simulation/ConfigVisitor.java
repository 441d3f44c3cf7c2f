package io.althing.feature.config.simulation;

import io.althing.feature.config.state.ConfigChanged;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.NamespaceSettings;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.command.ModuleResponse;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Releases a namespace again, and abandons the report of a new client. The namespace keeps few
/// releases, so that its history fills up early in a run. Also creates and removes a namespace.
final class ConfigVisitor implements Visitor {
    private static final NamespaceId SHOP = NamespaceId.of("shop", "application");

    private long lastNumber = 1_000_000;

    @Override
    public void visit(Visit visit) {

        var file = new NamespaceFile(FileFormat.PROPERTIES, "build=" + visit.name("build"));
        var client = new ConfigClient(visit.name("client"), "192.0.2.1", "", new TreeSet<>());
        write(
                visit,
                new ConfigOperation.PutSettings(
                        SHOP, new NamespaceSettings("", false, null, 0, 5, ""), ConfigOperation.ANY));
        NamespaceId preview = NamespaceId.of(visit.name("preview"), "application");
        write(visit, new ConfigOperation.PutSettings(preview, NamespaceSettings.DEFAULT, ConfigOperation.ANY));
        write(visit, new ConfigOperation.Publish(preview, file, ConfigOperation.ANY, 0));
        write(visit, new ConfigOperation.Remove(preview, ConfigOperation.ANY));
        if (write(visit, new ConfigOperation.Publish(SHOP, file, ConfigOperation.ANY, 0))
                instanceof ConfigChanged changed) {
            write(
                    visit,
                    new ConfigOperation.Report(
                            SHOP, client, changed.revision(), ReportStatus.APPLIED, "", visit.lease()));
        }
    }

    private @Nullable ModuleResponse write(Visit visit, ConfigOperation operation) {
        return visit.write(ConfigModule.MACHINE, new ConfigRequest("ann", "", ++lastNumber, List.of(operation)));
    }
}
