package io.althing.build.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.althing.build.release.EvidencePlan.Part;
import io.althing.build.release.EvidenceRecord.Outcome;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Implements `./althing evidence`: runs each selected part that has no result for the code of the last commit.
///
/// Several of these processes can share the work, and coordinate through file locks. Each runs its
/// parts in a clone of its own, so that no build and no edit changes the files of a running part.
public final class EvidenceRun {
    private static final Duration PART_LIMIT = Duration.ofHours(6);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

    /// The exit codes after SIGHUP, SIGINT and SIGTERM. A part can get the signal before this process.
    private static final Set<Integer> INTERRUPTED = Set.of(129, 130, 143);

    /// These folders do not depend on the code, and take a quarter of an hour to fill.
    private static final String OLDER_RELEASES = "/target/releases/";

    private static final String INPUTS_OF_IMAGES = "/target/release-inputs/";

    private static final String STATUS = "--status";
    private static final String NIGHTLY = "--nightly";

    private final Path checkout;
    private final Path folder;
    private final Programs programs;
    private final EvidencePlan plan;
    private final String commit;
    private final String code;

    /// The commit and its ancestors. A record can also name a commit that this clone lacks.
    private final String history;

    private volatile boolean isStopping;

    private EvidenceRun(Path checkout) throws IOException {
        this.checkout = checkout;
        this.folder = Files.createDirectories(checkout.resolve("target/evidence"));
        this.programs = new Programs(folder.resolve("git.log"));
        this.plan = EvidencePlan.read(checkout);
        this.commit = programs.output("git", "-C", checkout, "rev-parse", "--short=12", "HEAD");
        this.code = codeOf(checkout, commit);
        this.history = programs.output("git", "-C", checkout, "rev-list", commit);
    }

    /// Exits with 0 if all selected parts have passed, with 1 if not, and with 2 if it cannot run them.
    /// The required parts as a whole have passed only if no failure of any part lacks its cause.
    ///
    /// @param arguments the checkout, and then the user's arguments
    public static void main(String[] arguments) throws InterruptedException {
        try {
            var run = new EvidenceRun(Path.of(arguments[0]));
            System.exit(run.run(List.of(arguments).subList(1, arguments.length)) ? 0 : 1);
        } catch (IOException e) {
            System.err.println("althing evidence: " + (e.getClass() == IOException.class ? e.getMessage() : e));
            System.exit(2);
        }
    }

    private String codeOf(Path repository, String revision) throws IOException {
        var digest = Packer.digest("SHA-256");
        programs.output("git", "-C", repository, "-c", "core.quotePath=true", "ls-tree", "-r", revision)
                .lines()
                .filter(line -> CodeChanges.isReleasedCode(line.substring(line.indexOf('\t') + 1)))
                .forEach(line -> digest.update(line.getBytes(UTF_8)));
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }

    private boolean run(List<String> arguments) throws IOException, InterruptedException {
        List<String> names = arguments.stream()
                .filter(word -> !word.equals(STATUS) && !word.equals(NIGHTLY))
                .toList();
        boolean isNightly = arguments.contains(NIGHTLY);
        List<Part> parts = plan.select(names, !isNightly);
        if (!arguments.contains(STATUS)) {
            requireCleanCheckout();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                isStopping = true;
                stopChildren();
            }));
            runInFreeClone(parts);
        }
        for (Part part : plan.parts(true)) {
            carryOver(part);
        }
        EvidenceResults results = update(_ -> {});
        System.out.print("The results for the code of commit " + commit + ":\n\n" + results.report(plan, code));
        boolean isForRelease = names.isEmpty() && !isNightly;
        return parts.stream().allMatch(part -> results.outcome(part, code) == Outcome.PASSED)
                && !(isForRelease && results.records().stream().anyMatch(EvidenceRecord::isUnexplainedFailure));
    }

    private void requireCleanCheckout() throws IOException {
        String changes = programs.output(
                "git",
                "-C",
                checkout,
                "status",
                "--porcelain",
                ":!" + EvidenceResults.FILE,
                ":!" + EvidenceResults.PAGE);
        if (!changes.isEmpty()) {
            throw new IOException("each result belongs to a commit. Commit these changes first:\n" + changes);
        }
    }

    private FileChannel lockFile(String name) throws IOException {
        return FileChannel.open(folder.resolve(name.replace('/', '-') + ".lock"), CREATE, WRITE);
    }

    private void runInFreeClone(List<Part> parts) throws IOException, InterruptedException {
        for (int number = 1; ; number++) {
            try (FileChannel file = lockFile("clone-" + number);
                    FileLock lock = file.tryLock()) {
                if (lock != null) {
                    for (Part part : parts) {
                        runIfDue(part, folder.resolve("clone-" + number));
                    }
                    return;
                }
            }
        }
    }

    private void runIfDue(Part part, Path clone) throws IOException, InterruptedException {
        try (FileChannel file = lockFile(part.name());
                FileLock lock = file.tryLock()) {
            boolean isDecided = EvidenceResults.read(checkout)
                    .current(part, code)
                    .filter(last -> last.outcome() == Outcome.PASSED || last.isUnexplainedFailure())
                    .isPresent();
            if (lock == null || isDecided || (part.isRequired() && carryOver(part))) {
                return;
            }
            String now = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
            var begun = new EvidenceRecord(
                    part.name(),
                    now,
                    commit,
                    code,
                    Outcome.UNFINISHED,
                    0,
                    Map.of(),
                    part.command(),
                    "it has not ended");
            update(records -> records.add(begun));
            EvidenceRecord ended = part.missing().isEmpty()
                    ? execute(begun, clone)
                    : begun.ended(Outcome.NOT_RUN, 0, Map.of(), "it needs " + String.join(", ", part.missing()));
            update(records -> {
                records.remove(begun);
                records.add(ended);
            });
            System.out.println(ended.line());
            if (isStopping) {
                throw new IOException("interrupted. Repeat the command to continue.");
            }
        }
    }

    /// Records the last run of a part for this code too, if it has passed and [CodeChanges] allows that.
    private boolean carryOver(Part part) throws IOException {
        EvidenceResults results = EvidenceResults.read(checkout);
        EvidenceRecord last = results.lastRun(part).orElse(null);
        if (last == null
                || last.outcome() != Outcome.PASSED
                || results.current(part, code).isPresent()
                || !history.contains(last.commit())) {
            return false;
        }
        boolean haveSlicesPassed = plan.parts().stream()
                .anyMatch(each ->
                        each.name().equals(EvidencePlan.SLICES) && results.outcome(each, code) == Outcome.PASSED);
        Optional<String> reason = CodeChanges.parse(programs.output(
                        "git", "-C", checkout, "diff", "--numstat", "--no-renames", last.commit(), commit))
                .reasonToCarryOver(part, plan, haveSlicesPassed);
        if (reason.isPresent()) {
            update(records -> {
                // Only the newest copy of a run is kept, so that the file does not grow with each commit.
                records.removeIf(each -> each.isCarriedOver()
                        && each.part().equals(last.part())
                        && each.began().equals(last.began()));
                records.add(last.carriedTo(commit, code, reason.get()));
            });
        }
        return reason.isPresent();
    }

    /// Checks the commit out. The build of the last part stays only if it is of the same code.
    private void prepare(Path clone) throws IOException {
        if (!Files.exists(clone.resolve(".git/index"))) {
            programs.run("rm", "-rf", clone);
            programs.run("git", "clone", "--quiet", "--shared", "--no-checkout", checkout, clone);
        } else if (!codeOf(clone, "HEAD").equals(code)) {
            programs.run("git", "-C", clone, "clean", "-dffqx", "-e", OLDER_RELEASES, "-e", INPUTS_OF_IMAGES);
        }
        programs.run("git", "-C", clone, "checkout", "--quiet", "--force", "--detach", commit);
    }

    private EvidenceRecord execute(EvidenceRecord begun, Path clone) throws IOException, InterruptedException {
        prepare(clone);
        Path output = folder.resolve(begun.part()).resolve(begun.began().replace(':', '-'));
        Path log = Files.createDirectories(output).resolve("output.log");
        System.out.println("Running " + begun.part() + ". Its output is in " + log);
        var builder = new ProcessBuilder("sh", "-c", begun.command()).directory(clone.toFile());
        builder.environment().put("OUT", output.toString());
        long beganNanos = System.nanoTime();
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        process.getOutputStream().close();
        int exitCode = process.waitFor(PART_LIMIT) ? process.exitValue() : -1;
        if (INTERRUPTED.contains(exitCode)) {
            isStopping = true;
        }
        stopChildren();
        long seconds = Duration.ofNanos(System.nanoTime() - beganNanos).toSeconds();
        // The output can contain any bytes.
        try (Stream<String> lines = Files.lines(log, ISO_8859_1)) {
            Map<String, Long> counts = plan.count(lines);
            Outcome outcome = isStopping ? Outcome.UNFINISHED : Outcome.of(exitCode, counts);
            String note = switch (outcome) {
                case PASSED -> "";
                case FAILED -> EvidenceRecord.UNEXPLAINED;
                case INCOMPLETE -> "some tests, faults or clients were skipped";
                case UNFINISHED -> begun.note();
                case NOT_RUN -> "its output reports no work";
            };
            return begun.ended(outcome, seconds, counts, note);
        }
    }

    /// Stops the running part. It first gets time to clean up, because a chaos run has mounted disks.
    private static void stopChildren() {
        List<ProcessHandle> all = ProcessHandle.current().descendants().toList();
        all.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, STOP_LIMIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        all.forEach(ProcessHandle::destroyForcibly);
    }

    /// Changes the records, and writes them and the page.
    private EvidenceResults update(Consumer<List<EvidenceRecord>> change) throws IOException {
        try (FileChannel file = lockFile("results");
                FileLock _ = file.lock()) {
            EvidenceResults results = EvidenceResults.read(checkout);
            change.accept(results.records());
            replace(EvidenceResults.FILE, results.text());
            replace(EvidenceResults.PAGE, results.page(checkout, plan));
            return results;
        }
    }

    private void replace(String file, String text) throws IOException {
        Files.move(Files.writeString(folder.resolve("new"), text), checkout.resolve(file), ATOMIC_MOVE);
    }
}
