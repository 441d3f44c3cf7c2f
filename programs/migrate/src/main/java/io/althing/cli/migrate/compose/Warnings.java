package io.althing.cli.migrate.compose;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Lists what behaves differently with the new file, and what the user can do about it. No warning
/// quotes the value of a password.
final class Warnings {
    private static final String LOGIN_SETTINGS = "requirepass|aclfile|(?:REDIS|VALKEY|ETCD_ROOT)_PASSWORD"
            + "|NACOS_AUTH_ENABLE|nacos\\.core\\.auth\\.enabled|aclEnable|authenticationEnabled|ZOO_ENABLE_AUTH"
            + "|default_policy";
    private static final String DATA_FOLDERS = ".*(/data|/store|/datalog|etcd|/bitnami.*|/sessionStore)/?";

    private final ComposeFile file;
    private final ServiceSelection selection;
    private final List<String> lines = new ArrayList<>();

    private Warnings(ComposeFile file, ServiceSelection selection) {
        this.file = file;
        this.selection = selection;
    }

    static List<String> of(ComposeFile file, ServiceSelection selection, List<InitialMount> data) throws IOException {
        Warnings warnings = new Warnings(file, selection);
        warnings.addForLogins();
        warnings.addForData(data);
        selection.replaced().forEach(warnings::addForService);
        warnings.addForProject();
        return warnings.lines;
    }

    private void addForLogins() {
        List<String> guarded = selection.replaced().stream()
                .filter(each -> each.setting(LOGIN_SETTINGS)
                        .filter(value -> !value.matches("false|no|allow"))
                        .isPresent())
                .map(ComposeService::name)
                .toList();
        if (!guarded.isEmpty()) {
            lines.add("Althing accepts any password, whereas a login was required by " + String.join(", ", guarded)
                    + ". Every machine that reaches these ports can read and change all data. Use the new file on a"
                    + " trusted network only, or set ALTHING_ROOT_PASSWORD and create the applications' users.");
        }
    }

    private void addForData(List<InitialMount> data) throws IOException {
        for (Middleware system : List.of(Middleware.NACOS, Middleware.APOLLO)) {
            if (data.isEmpty() && selection.systems().contains(system)) {
                lines.add("No initial data of " + system.title + " was found, so Althing starts without configuration."
                        + " Pass a dump, an export or a folder with --init, or publish the configuration as before.");
            }
        }
        for (InitialMount each : data) {
            for (Path path : ProjectFiles.filesAt(each.path())) {
                if (!Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)) {
                    lines.add("The container's user cannot read " + path + ". Allow that with `chmod o+r`.");
                }
            }
        }
    }

    private void addForService(ComposeService service) {
        String name = service.name();
        Middleware system = selection.systemOf(service);
        List<String> dropped = Stream.concat(service.ports("ports").stream(), service.ports("expose").stream())
                .filter(port -> !selection.serves(service, port))
                .map(Port::target)
                .distinct()
                .toList();
        if (!dropped.isEmpty()) {
            lines.add(name + ": these ports are gone: " + String.join(", ", dropped) + ". Current clients do not need"
                    + " them. Althing has its own console, on port 2379.");
        }
        for (Mount mount : service.mounts()) {
            if (mount.target().matches(DATA_FOLDERS)) {
                lines.add(name + ": the data in " + mount.source() + " is not copied."
                        + (system == Middleware.SEATA
                                ? " Let open transactions finish first."
                                : " If you need it, use `ctl migrate from " + system.word() + "`."));
            }
        }
        for (Path path : service.settingsFiles()) {
            lines.add(name + ": Althing does not read " + file.folder().relativize(path)
                    + ". Compare the settings that you changed there with the new service's command.");
        }
        service.setting("notify-keyspace-events")
                .ifPresent(flags -> lines.add(name + ": keyspace notifications are off at first. Run `redis-cli CONFIG"
                        + " SET notify-keyspace-events " + flags + "` once, and Althing stores that setting."));
        if (!selection.networkMode().equals("host")) {
            addForAddresses(service);
        }
    }

    private void addForAddresses(ComposeService service) {
        service.setting("brokerIP1|SEATA_IP")
                .filter(host -> AlthingService.isOfContainer(service, host))
                .ifPresent(host -> lines.add(service.name() + ": " + host + " looks like the address of a container, so"
                        + " Althing does not advertise it. If clients on other machines need it, add --advertise="
                        + host + " to the command."));
    }

    private void addForProject() {
        for (FixedAddress lost : FixedAddress.lostOf(selection.replaced())) {
            lines.add(lost.service().name() + ": the address " + lost.address() + " is gone, because a container has"
                    + " one address on the network " + lost.network() + ". Clients must use the service's name.");
        }
        for (Middleware system : selection.systems()) {
            List<String> names =
                    selection.of(system).stream().map(ComposeService::name).toList();
            long alike = selection.of(system).stream()
                    .map(each -> each.image() + selection.bindings(each))
                    .distinct()
                    .count();
            if (names.size() > 1
                    && (alike < names.size()
                            || !List.of(Middleware.APOLLO, Middleware.ROCKETMQ).contains(system))) {
                lines.add(String.join(", ", names) + " now share one store. If they were not one cluster of "
                        + system.title + ", pass --keep with one of their names.");
            }
        }
        for (ComposeService each : selection.kept()) {
            if (selection.systems().contains(Middleware.ROCKETMQ)
                    && each.image().matches("rocketmq-(dashboard|console|exporter).*")) {
                lines.add(each.name() + " does not work with Althing. Remove it, and use Althing's console.");
            }
        }
        if (file.includesOtherFiles()) {
            lines.add("The files under `include` are not converted. To convert them too, convert the output of"
                    + " `docker compose config`.");
        }
        for (Path override : ProjectFiles.matching(file.folder(), "{docker-compose,compose}.override.{yml,yaml}")) {
            lines.add("Compose does not apply " + override.getFileName()
                    + " to the new file. To include it, convert the" + " output of `docker compose config`.");
        }
    }
}
