package io.althing.cli.admin;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.MemberStatus;
import io.althing.client.admin.Membership.Warmth;
import io.althing.client.admin.StateHash;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine;

/// The `endpoint` commands, which query each member separately. The exit code is 1 if any member
/// does not respond.
public final class EndpointCommands {
    private EndpointCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "health",
                        Health::new,
                        "Check each member with a linearizable read, and show how long it took."),
                Subcommand.of("status", Status::new, "Show the status of each member."),
                Subcommand.of(
                        "hashkv",
                        HashKv::new,
                        "Show a hash of etcd's keys at each member. Healthy members have equal hashes"
                                + " at the same revision. The hash does not cover the data of other features."));
    }

    private static final class Health extends CtlCommand {
        private final MemberQuery members = include(new MemberQuery());

        @Override
        public Integer call() {
            boolean isWell = members.ask(commonOptions, Health::tookNanos, this::show);
            return isWell ? 0 : 1;
        }

        private static long tookNanos(Althing althing) {
            long began = System.nanoTime();
            try {
                althing.kv().get(Get.key(Bytes.of("health")).countOnly()).await();
            } catch (AccessDeniedException e) {
                // A member that denies access is still healthy, because it has responded.
            }
            return System.nanoTime() - began;
        }

        private void show(MemberQuery.Response<Long> response) {
            if (response.answer().isEmpty()) {
                commonOptions.printNote(response.endpoint() + " is unhealthy: " + response.failure());
            } else if (!commonOptions.isStructured()) {
                double millis = (double) response.answer().get() / TimeUnit.MILLISECONDS.toNanos(1);
                String took = String.format(Locale.ROOT, "%.3f ms", millis);

                commonOptions.print(response.endpoint() + " is healthy: a read took " + took);
            }
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.of("endpoint", response.endpoint())
                        .with("health", response.answer().isPresent())
                        .with(
                                "tookMicros",
                                response.answer()
                                        .map(TimeUnit.NANOSECONDS::toMicros)
                                        .orElse(0L))
                        .with("error", response.failure()));
            }
        }
    }

    private static final class Status extends CtlCommand {
        private final MemberQuery members = include(new MemberQuery());

        @Override
        public Integer call() {
            List<MemberQuery.Response<Report>> responses = new ArrayList<>();
            boolean isWell = members.ask(commonOptions, Status::ask, responses::add);
            listing(responses)
                    .json(each -> each.json(report -> Json.from(report.status())
                            .with("warmth", report.warmth().map(Status::label))))
                    .fields("endpoint")
                    .column("ID", cell(status -> Long.toHexString(status.id())))
                    .column("VERSION", cell(MemberStatus::version))
                    .column("DB SIZE", cell(status -> ByteSize.of(status.dbBytes())))
                    .column("IN USE", cell(status -> ByteSize.of(status.dbBytesInUse())))
                    .column("QUOTA", cell(status -> status.quotaBytes() == 0 ? "" : ByteSize.of(status.quotaBytes())))
                    .column("ROLE", each -> each.answer().map(Report::roleWithWarmth))
                    .column("TERM", cell(MemberStatus::raftTerm))
                    .column("INDEX", cell(MemberStatus::raftIndex))
                    .column("APPLIED", cell(MemberStatus::raftAppliedIndex))
                    .text(
                            "ERRORS",
                            each -> each.answer()
                                    .map(report ->
                                            String.join("; ", report.status().errors()))
                                    .orElse(each.failure()))
                    .print();
            return isWell ? 0 : 1;
        }

        /// What one member reports.
        ///
        /// @param warmth empty if the endpoint is not a member of Althing, or has no leader
        private record Report(MemberStatus status, Optional<Warmth> warmth) {
            /// Returns the role, with the state of a member that clients avoid.
            String roleWithWarmth() {
                return role(status)
                        + warmth.filter(each -> each == Warmth.WARMING_UP || each == Warmth.STOPPING)
                                .map(each -> " (" + label(each).replace('_', ' ') + ")")
                                .orElse("");
            }
        }

        private static Report ask(Althing althing) {
            MemberStatus status = althing.maintenance().status().await();
            if (status.leader() == 0) {
                // The login for a diagnosis, which such a member may have given, allows no other request.
                return new Report(status, Optional.empty());
            }
            try {
                return new Report(
                        status,
                        Optional.of(
                                althing.membership().readiness(false).await().warmth()));
            } catch (AlthingException _) {
                return new Report(status, Optional.empty());
            }
        }

        private static String label(Warmth warmth) {
            return warmth.name().toLowerCase(Locale.ROOT);
        }

        private static Function<MemberQuery.Response<Report>, ?> cell(Function<MemberStatus, ?> value) {
            return response -> response.answer().map(Report::status).map(value);
        }

        private static String role(MemberStatus status) {
            return status.isLeader() ? "leader" : status.isLearner() ? "learner" : "follower";
        }
    }

    private static final class HashKv extends CtlCommand {
        private final MemberQuery members = include(new MemberQuery());
        private final Argument<Long> revision = option("--rev", "N", "up to this revision; the latest by default", 0L);

        @Override
        public Integer call() {
            List<MemberQuery.Response<StateHash>> responses = new ArrayList<>();
            boolean isWell = members.ask(commonOptions, this::hash, responses::add);
            listing(responses)
                    .json(each -> each.json(Json::from))
                    .fields("endpoint")
                    .text(
                            "HASH",
                            each -> each.answer()
                                    .map(hash -> String.valueOf(hash.hash()))
                                    .orElse(each.failure()))
                    .column("REVISION", each -> each.answer().map(StateHash::revision))
                    .print();
            return isWell ? 0 : 1;
        }

        private StateHash hash(Althing althing) {
            return althing.maintenance().hash(revision.get()).await();
        }
    }
}
