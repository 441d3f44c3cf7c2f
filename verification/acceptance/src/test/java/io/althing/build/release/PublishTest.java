package io.althing.build.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.build.ProgramFolder;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Publishes a tiny release with `build/publish` and the real clients. All services run on loopback:
/// Docker's registry, pypiserver, a bare git repository, and [ServiceStandIns].
@Tag("thorough")
@Timeout(900)
class PublishTest {
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    /// Creates the keys and settings of the services, and a checkout whose evidence passes unless a
    /// variable says otherwise. The passwords are `registry-secret` and `pypi-secret`.
    private static final String PREPARE = """
        mkdir -p assets packages bin tmp checkout/build checkout/ops checkout/target/release
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=services \\
            -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt
        openssl pkcs12 -export -in tls.crt -inkey tls.key -passout pass:password -out tls.p12
        echo 'maintainer:$2b$04$wq/dI68zE/tWADZKASo6MOUWdN.cqtqIf9Q3o.lE/8fn.QNPcHucC' >registry.users
        echo "__token__:{SHA}$(printf pypi-secret | openssl sha1 -binary | base64)" >pypi.users
        cat >registry.yaml <<END
        version: 0.1
        storage: {filesystem: {rootdirectory: $HOME/registry}}
        auth: {htpasswd: {realm: test, path: registry.users}}
        http: {addr: "${REGISTRY%/*}", tls: {certificate: tls.crt, key: tls.key}}
        END
        gpg --batch --passphrase '' --quick-generate-key maintainer ed25519
        git config --global user.name maintainer
        git config --global user.email maintainer@example.com
        git init --bare remote.git
        cd checkout
        cp "$SOURCE/build/publish" build
        cp -r "$SOURCE/ops/helm" ops
        printf '#!/bin/sh\\nexit ${EVIDENCE_EXIT_CODE:-0}\\n' >althing && chmod +x althing
        echo "## $VERSION (today)" >CHANGELOG.md
        echo target >.gitignore
        git init && git add . && git commit -m First && git push ../remote.git HEAD:refs/heads/main
        """;

    /// Adds the other files of a release to its images. `sign` also serves the tests that change a file.
    private static final String RELEASE = """
        git config --global "url.$HOME/remote.git.insteadOf" "$URL.git"
        files=$PWD/target/release && cd ..
        mkdir -p bundle/io/althing/althing/$VERSION wheel/althing-$VERSION.dist-info
        printf 'Metadata-Version: 2.4\\nName: althing\\nVersion: %s\\n' $VERSION >$(echo wheel/*)/METADATA
        (cd wheel && python3 -m zipfile -c $files/althing-$VERSION-py3-none-any.whl *)
        cd bundle
        echo '<project/>' >io/althing/althing/$VERSION/althing-$VERSION.pom
        python3 -m zipfile -c $files/althing-$VERSION-maven-unsigned.zip io
        gpg --armor --detach-sign io/althing/*/*/*.pom
        python3 -m zipfile -c $files/althing-$VERSION-maven.zip io
        sign
        """;

    private static final String FUNCTIONS = """
        sign() (
            cd "$HOME/checkout/target/release" && rm -f SHA256SUMS*
            sha256sum $(ls | grep -v maven.zip) >SHA256SUMS && gpg --armor --detach-sign SHA256SUMS
        )
        """;

    /// Records the arguments of a client. After a command that matches `KILL_AFTER`, it kills the
    /// whole run, which therefore does not learn that the command has succeeded.
    private static final String WRAPPER = """
        #!/bin/sh
        command="${0##*/} $*"
        echo "$command" >>"$HOME/commands"
        %s "$@" || exit
        case $command in ${KILL_AFTER:-}) kill -9 0 ;; esac
        """;

    /// The commands that change a service, in their order.
    private static final List<String> CHANGES = List.of(
            "skopeo copy *@sha256:*",
            "curl */upload?name=*",
            "gh release create *",
            "gh release upload *",
            "twine upload *",
            "skopeo copy */althing:*",
            "helm push *",
            "git push --quiet --atomic https*",
            "curl */deployment/*",
            "gh release edit *");

    private static final String NOTHING = "This run has published nothing.";

    @TempDir
    Path home;

    private final Map<String, String> environment = new HashMap<>();
    private final List<AutoCloseable> started = new ArrayList<>();
    private ServiceStandIns services;
    private String version;
    private String registry;

    @BeforeEach
    void prepareARelease() throws Exception {
        String python = ForeignPrograms.pythonWith("twine, pypiserver").toString();
        Map<String, String> clients = new HashMap<>(Map.of("twine", python + " -m twine"));
        for (String name : List.of("curl", "gh", "git", "gpg", "helm", "jq", "skopeo", "unzip")) {
            clients.put(name, ForeignPrograms.find(name).toString());
        }
        Path registryProgram = ForeignPrograms.find("docker-registry");
        List<Integer> ports = FreePorts.take(2);
        version = ProgramFolder.version(CHECKOUT);
        registry = "127.0.0.1:" + ports.get(0) + "/owner";
        setEnvironment("http://127.0.0.1:" + ports.get(1));
        started.add(() -> shell("gpgconf --kill all", home));
        shell(PREPARE, home);
        for (var client : clients.entrySet()) {
            Path file = Files.writeString(home.resolve("bin", client.getKey()), WRAPPER.formatted(client.getValue()));
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        services = new ServiceStandIns(home.resolve("tls.p12"), home.resolve("assets"));
        started.add(services);
        environment.putAll(Map.of("CENTRAL_URL", services.url(), "URL", services.url() + "/owner/althing"));
        start(ChildProgram.of(registryProgram, "serve", "registry.yaml"), "listening on");
        start(
                ChildProgram.of(python, "-u", "-m", "pypiserver", "run", "-v", "--disable-fallback", "-i", "127.0.0.1")
                        .arguments("-p", ports.get(1).toString(), "-P", "pypi.users", "packages"),
                "Listening on");
        shell("curl -fsS --retry 30 --retry-connrefused --retry-delay 1 $PYPI_INDEX_URL/");
        writeImages("first");
        String commit = shell("git rev-parse HEAD");
        Files.writeString(release("ORIGIN"), Release.origin(version, commit, services.url() + "/owner/althing"));
        shell(RELEASE);
    }

    private void setEnvironment(String pypi) {
        environment.put("HOME", home.toString());
        environment.put("TMPDIR", home.resolve("tmp").toString());
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("SSL_CERT_FILE", home.resolve("tls.crt").toString());
        environment.put("CURL_CA_BUNDLE", home.resolve("tls.crt").toString());
        environment.putAll(Map.of("SOURCE", CHECKOUT.toString(), "VERSION", version, "REGISTRY", registry));
        environment.putAll(Map.of("PYPI_UPLOAD_URL", pypi, "PYPI_INDEX_URL", pypi + "/simple"));
        environment.putAll(Map.of("REGISTRY_USERNAME", "maintainer", "REGISTRY_PASSWORD", "registry-secret"));
        environment.putAll(Map.of("PYPI_TOKEN", "pypi-secret", "GH_ENTERPRISE_TOKEN", ServiceStandIns.GITHUB_TOKEN));
        environment.put("CENTRAL_USERNAME", "maintainer");
        environment.put("CENTRAL_PASSWORD", ServiceStandIns.CENTRAL_PASSWORD);
    }

    private void start(ChildProgram server, String greeting) throws IOException {
        RunningProgram running = server.in(home).start();
        started.add(running);
        running.awaitOutput(greeting);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : started) {
            each.close();
        }
    }

    private Path release(String name) {
        return home.resolve("checkout/target/release", name);
    }

    /// Writes the images of both platforms with the code of a release. Their program is one text file.
    private void writeImages(String content) throws IOException {
        var packer = new Packer(new Programs(home.resolve("images.log")), Instant.EPOCH);
        for (Platform platform : Platform.values()) {
            Path work = Files.createTempDirectory(home, "image");
            Path program = Files.createDirectory(work.resolve("program"));
            Files.writeString(program.resolve("PLATFORM"), platform.id() + " " + content);
            packer.addToTar(work.resolve("base.tar"), program, "PLATFORM");
            Path file = release("althing-" + version + "-image-" + platform.id() + ".tar");
            Files.deleteIfExists(file);
            new Image(packer, CHECKOUT.resolve("ops/image"), work.resolve("work"))
                    .write(file, version, platform, work.resolve("base.tar"), program);
        }
    }

    /// Returns a command that has none of the settings and credentials of the user who runs the test.
    private ChildProgram command(String script, Path folder) {
        return ChildProgram.of("sh", "-ec", FUNCTIONS + script)
                .withoutEnvironment(name -> !name.equals("PYTHONPATH"))
                .environment(environment)
                .limit(Duration.ofMinutes(5))
                .in(folder);
    }

    private String shell(String script, Path folder) throws IOException {
        return command(script, folder).run().orThrow().strip();
    }

    private String shell(String script) throws IOException {
        return shell(script, home.resolve("checkout"));
    }

    /// Runs the command in a process group of its own, and checks that it shows no secret.
    private ChildProgram.Result publish(String variables, String options) throws IOException {
        Path commands = Files.writeString(home.resolve("commands"), "");
        String script = variables + " setsid --wait build/publish --registry $REGISTRY " + options;
        var result = command(script, home.resolve("checkout")).run();
        assertThat(result.output() + Files.readString(commands))
                .doesNotContain("-secret", ServiceStandIns.CENTRAL_TOKEN);
        return result;
    }

    private void assertRefused(String variables, String cause) throws IOException {
        var result = publish(variables, "");
        assertThat(result.output()).contains(cause, NOTHING);
        assertThat(result.exitCode()).isEqualTo(1);
    }

    /// Damages the checkout or the remote repository, expects a refusal, and restores both.
    private void assertRefusedAfter(String damage, String cause) throws IOException {
        shell("tar -cf saved.tar checkout remote.git", home);
        shell(damage);
        assertRefused("", cause);
        shell("rm -rf checkout remote.git && tar -xf saved.tar", home);
    }

    private void assertNothingIsPublic() throws IOException {
        assertThat(shell("git -C ../remote.git tag; ls ../packages; find .. -path '*/_manifests/tags/*'"))
                .isEmpty();
        assertThat(services.deployments()).doesNotContain("PUBLISHED");
        assertThat(services.releases()).doesNotContain("published");
    }

    private void assertAllIsPublic() throws IOException {
        String commit = shell("git rev-parse HEAD");
        assertThat(shell("git -C ../remote.git rev-parse v$VERSION sdk/go/v$VERSION"))
                .isEqualTo(commit + "\n" + commit);
        shell("cmp target/release/*.whl ../packages/*.whl");
        shell("cd ../assets && sha256sum --check SHA256SUMS && gpg --verify SHA256SUMS.asc SHA256SUMS");
        assertThat(services.releases()).containsExactly("published");
        assertThat(services.deployments()).containsOnlyOnce("PUBLISHED");
        environment.put("REGISTRY_AUTH_FILE", home.resolve("user.json").toString());
        shell("skopeo login -u maintainer -p registry-secret ${REGISTRY%/*}");
        for (Platform platform : Platform.values()) {
            String pull = "skopeo --override-arch %s copy -q docker://$REGISTRY/althing:$VERSION docker-archive:%<s";
            shell(pull.formatted(platform.architecture), home);
            assertThat(shell("grep -ac %s %s".formatted(platform.id(), platform.architecture), home))
                    .isNotEqualTo("0");
        }
        assertThat(shell("helm template althing oci://$REGISTRY/charts/althing --version $VERSION"
                        + " --registry-config $REGISTRY_AUTH_FILE --set tls.secretName=tls"))
                .contains(registry + "/althing:" + version);
    }

    @Test
    void itPublishesEverythingOnceAndNeverReplacesIt() throws IOException {
        assertThat(publish("", "--check").orThrow()).contains("Nothing was uploaded");
        assertThat(services.deployments()).isEmpty();
        assertNothingIsPublic();

        assertThat(publish("", "").orThrow()).contains("Althing " + version + " is published");
        assertThat(home.resolve("tmp")).as("the login to the registry").isEmptyDirectory();
        assertAllIsPublic();

        shell("rm -r target/publish");
        assertThat(publish("", "").orThrow()).doesNotContain("To publish", "Uploading", "Publishing");
        assertRefusedAfter("cd target/release && echo new >NOTICES && sign", "does not have these checksums");
        assertRefusedAfter(
                "cd ../wheel && touch new && python3 -m zipfile -c ../checkout/target/release/*.whl * && sign",
                "PyPI has another");
        writeImages("second");
        assertRefusedAfter("sign", "is another image");
    }

    @Test
    void aRunThatIsKilledAfterAnyChangeCanBeContinued() throws IOException {
        for (String change : CHANGES) {
            if (change.startsWith("twine")) {
                assertNothingIsPublic();
            }
            var result = publish("KILL_AFTER='" + change + "'", "");
            assertThat(result.exitCode()).as(result.output()).isNotZero();
            assertThat(result.output()).doesNotContain("althing: ", "may be public", NOTHING);
        }

        assertThat(publish("", "").orThrow()).doesNotContain("To publish");
        assertAllIsPublic();
    }

    @Test
    void itRefusesBeforeAnythingIsPublic() throws IOException {
        String zip = " && python3 -m zipfile -c ../checkout/target/release/*-maven.zip io";
        assertRefused("PYPI_TOKEN= CENTRAL_USERNAME=", "not set: CENTRAL_USERNAME PYPI_TOKEN");
        assertRefused("EVIDENCE_EXIT_CODE=1", "the evidence for this commit is not complete");
        assertRefused("REGISTRY_PASSWORD=wrong", "Check --registry, REGISTRY_USERNAME and REGISTRY_PASSWORD");
        assertRefused("CENTRAL_PASSWORD=wrong", "Check CENTRAL_USERNAME and CENTRAL_PASSWORD");
        assertRefused("GH_ENTERPRISE_TOKEN=wrong", "gh auth login");
        assertRefusedAfter("rm -r target/release", "no complete release");
        assertRefusedAfter("echo >>$(echo target/release/*.whl)", "do not match their checksums");
        assertRefusedAfter("rm target/release/*-maven.zip", "the release is not signed");
        assertRefusedAfter("sed -i 1d target/release/SHA256SUMS", "SHA256SUMS has no valid signature");
        assertRefusedAfter("cp -r ../bundle ../more && cd ../more && touch io/new" + zip, "does not have the files");
        assertRefusedAfter("cd ../bundle && rm io/*/*/*/*.asc" + zip, "in the bundle has no valid signature");
        assertRefusedAfter("git commit --allow-empty -m Second", "built from another commit");
        assertRefusedAfter("echo '## Unreleased' >CHANGELOG.md", "CHANGELOG.md has no heading");
        assertRefusedAfter("echo >>CHANGELOG.md", "uncommitted changes");
        assertRefusedAfter("git -C ../remote.git update-ref -d refs/heads/main", "Push the commit");
        assertRefusedAfter(
                "git push ../remote.git $(git commit-tree -m Other HEAD^{tree}):refs/tags/sdk/go/v$VERSION",
                "the tag sdk/go/v" + version + " exists");
        assertThat(services.deployments()).isEmpty();
        assertThat(services.releases()).isEmpty();

        services.setVerdict("FAILED");
        assertRefused("", "Could not find a public key");
        services.setVerdict("VALIDATED");
        assertThat(publish("PYPI_TOKEN=wrong", "").output()).contains("Check that PYPI_TOKEN may upload");
        assertNothingIsPublic();

        publish("", "").orThrow();
        assertAllIsPublic();
    }
}
