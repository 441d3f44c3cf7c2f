package io.althing.compatibility.terraform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ctl stack` and the real `tofu` take turns on one state, with real providers.
@Tag("extended")
class StackParityTest {
    private static final String PROVIDERS = TerraformProgram.requiring("null", "random", "local", "tls");
    private static final String INNER = """
            variable "a" { type = string }
            variable "b" {
              type    = object({ text = optional(string, "none") })
              default = {}
            }
            resource "terraform_data" "a" { input = var.a }
            resource "terraform_data" "b" { input = var.b }
            output "a" { value = terraform_data.a.output }
            """;
    private static final String ROOT = """
            variable "v" { type = number }
            provider "random" { alias = "other" }
            resource "random_password" "root" {
              provider = random.other
              length   = 20
              keepers  = { v = var.v }
            }
            output "password" {
              value     = random_password.root.result
              sensitive = true
            }
            resource "random_integer" "imported" {
              count = var.v
              min   = 1
              max   = 9
            }
            import {
              for_each = [for i in range(var.v) : "5,1,9"]
              to       = random_integer.imported[each.key]
              id       = each.value
            }
            module "downloaded" {
              source = "git::file://REPOSITORY"
              names  = [for i in range(var.v + 1) : "subnet-${i}"]
            }
            output "mixed" { value = { v = var.v, none = null, set = toset(["a"]) } }
            """;

    /// A module in the style of terraform-aws-modules, which `tofu` downloads with Git. It is the
    /// part of [#awsModulesArePlannedAndAppliedAlike] that needs no AWS provider.
    private static final String DOWNLOADED = TerraformProgram.requiring("random", "tls") + """
            terraform {
              provider_meta "tls" { user_agent = ["example"] }
            }
            resource "random_id" "this" {
              count       = length(var.names) > 0 ? 1 : 0
              byte_length = 4
            }
            resource "terraform_data" "gateway" {}
            locals { id = try(random_id.this[0].id, null) }
            resource "terraform_data" "subnet" {
              count = terraform_data.gateway.id != null ? length(var.names) : 0
              input = merge(
                { Name = element(concat(var.names, [""]), count.index), Vpc = local.id },
                yamldecode("mode: 0644"),
                { Text = yamlencode({ note = "一，二" }), Cidr = cidrsubnet("10.0.0.0/16", 8, count.index) },
              )
            }
            """;

    private static final String AWS_SCRIPT = "protocols/terraform/compare-aws-modules";

    /// The plan of this configuration sends no request to AWS, so it needs no moto.
    private static final String SECURITY_GROUP = """
            provider "aws" {
              region                      = "eu-west-1"
              access_key                  = "test"
              secret_key                  = "test"
              skip_credentials_validation = true
              skip_metadata_api_check     = true
              skip_requesting_account_id  = true
            }
            module "web" {
              source              = "git::file://CLONE"
              name                = "web"
              vpc_id              = "vpc-12345678"
              ingress_cidr_blocks = ["10.0.0.0/16"]
              ingress_rules       = ["https-443-tcp", "http-80-tcp"]
              egress_rules        = ["all-all"]
            }
            """;

    private final List<String> differences = new ArrayList<>();
    private final StackCluster cluster = StackCluster.shared();

    @TempDir
    Path folder;

    /// The cases are modules of one stack, because each run of `tofu` is slow.
    @Test
    @Tag("thorough")
    void bothPlanTheSameActionsAndFindNoChangeAfterTheOthersApply() throws IOException {
        TerraformProgram tofu =
                new TerraformProgram("tofu", folder.resolve("parity")).useBackend(cluster.endpoint(), "parity");
        Files.writeString(Files.createDirectory(tofu.folder().resolve("inner")).resolve("main.tf"), INNER);
        commitModule();
        writeCases(tofu, 1);
        tofu.init();
        assertThat(samePlan(tofu)).hasSizeGreaterThan(50);
        String shown = ctl(tofu, "apply --auto-approve");
        tofu.succeed("plan", "-no-color", "-detailed-exitcode");
        String password =
                cluster.ctl("stack output --raw password " + tofu.folder()).strip();

        writeCases(tofu, 2);
        tofu.succeed("get");
        assertThat(samePlan(tofu)).hasSizeGreaterThan(40);
        shown += ctl(tofu, "plan");
        tofu.succeed("apply", "-no-color", "tofu.plan");
        ctl(tofu, "plan --detailed-exitcode");

        assertThat(password).hasSize(20);
        assertThat(shown).doesNotContain(password, "PRIVATE KEY");
        if (Integer.getInteger("althing.effort", 1) > 1) {
            assertThat(returnRepairAndDestroy(tofu)).doesNotContain(password, "PRIVATE KEY");
        }
    }

    private void commitModule() throws IOException {
        Path repository = Files.createDirectory(folder.resolve("repository"));
        Files.writeString(repository.resolve("main.tf"), DOWNLOADED);
        Files.writeString(
                repository.resolve("names.tf.json"), "{\"variable\": {\"names\": {\"type\": \"list(string)\"}}}");
        for (String words : List.of(
                "init",
                "add .",
                "-c user.name=a -c user.email=a@example.com -c commit.gpgsign=false commit -m module")) {
            ChildProgram.of(ForeignPrograms.find("git"), words.split(" "))
                    .in(repository)
                    .run()
                    .orThrow();
        }
    }

    /// Returns the output of `ctl`.
    private String returnRepairAndDestroy(TerraformProgram tofu) throws IOException {
        writeCases(tofu, 1);
        tofu.succeed("get");
        String shown = ctl(tofu, "apply --auto-approve");
        tofu.succeed("plan", "-no-color", "-detailed-exitcode");
        samePlan(tofu, "-target=module.chain.null_resource.b", "-replace=module.chain.random_integer.a");

        Path file = tofu.folder().resolve("file/a.txt");
        Files.writeString(file, "changed outside");
        assertThat(cluster.run("stack", "drift", tofu.folder().toString()).output())
                .contains("module.file.local_file.a has been deleted");
        ctl(tofu, "apply --auto-approve");
        assertThat(file).hasContent("version 1");

        shown += ctl(tofu, "destroy --auto-approve");
        assertThat(file).doesNotExist();
        assertThat(tofu.succeed("state", "list")).isBlank();
        return shown;
    }

    /// `-Dalthing.examples=FOLDER`: each `.tf` file in it that `tofu` can plan on its own.
    @Test
    void examplesOfProvidersArePlannedAndAppliedAlike() throws IOException {
        String examples = System.getProperty("althing.examples", "");
        assumeTrue(!examples.isEmpty(), "-Dalthing.examples names no folder");
        List<Path> files;
        try (Stream<Path> all = Files.walk(Path.of(examples))) {
            files = all.filter(file -> file.toString().endsWith(".tf")).sorted().toList();
        }
        for (Path file : files) {
            String name = "example" + files.indexOf(file);
            TerraformProgram tofu = new TerraformProgram("tofu", folder.resolve(name))
                    .useBackend(cluster.endpoint(), name)
                    .write("providers.tf", PROVIDERS)
                    .write("main.tf", Files.readString(file));
            String verdict = "equal";
            if (tofu.run("init", "-plugin-dir=" + TerraformProgram.plugins()).exitCode() != 0
                    || tofu.run("plan").exitCode() != 0) {
                verdict = "tofu cannot plan it";
            } else if (cluster.run("stack", "plan", tofu.folder().toString())
                    .output()
                    .contains("not supported")) {
                verdict = "refused";
            } else {
                samePlan(tofu);
                ctl(tofu, "apply --auto-approve");
                assertThat(samePlan(tofu)).as("%s", file).isEmpty();
            }
            System.out.println(file + ": " + verdict);
        }
    }

    /// `-Dalthing.aws=FOLDER`: three unchanged modules of terraform-aws-modules with the real AWS
    /// provider, and moto as the cloud. `protocols/terraform/compare-aws-modules` fills the
    /// folder and runs this test.
    @Test
    void awsModulesArePlannedAndAppliedAlike() throws IOException {
        String given = System.getProperty("althing.aws", "");
        assumeTrue(!given.isEmpty(), "-Dalthing.aws names no folder");
        Path aws = Path.of(given).toAbsolutePath();
        Duration limit = Duration.ofMinutes(10);
        try (RunningProgram moto = ChildProgram.of(aws.resolve("bin/moto_server"), "-H", "127.0.0.1", "-p", "0")
                        .environment("MOTO_EC2_LOAD_DEFAULT_AMIS", "false")
                        .limit(limit)
                        .start()
                        .awaitOutput("CTRL+C");
                InputStream in = requireNonNull(getClass().getResourceAsStream("/aws-modules.tf"))) {
            String endpoint = moto.output().replaceFirst("(?s).*Running on (http://[\\d.:]+).*", "$1");
            TerraformProgram tofu = new TerraformProgram("tofu", folder.resolve("aws"))
                    .withLimit(limit)
                    .useBackend(cluster.endpoint(), "aws")
                    .write(
                            "main.tf",
                            new String(in.readAllBytes(), UTF_8)
                                    .replace("MOTO", endpoint)
                                    .replace("CLONES", aws.toString()))
                    .write("terraform.tfvars", "v = 1");
            initWithAwsProvider(tofu, aws);
            Set<String> created = samePlan(tofu);
            System.out.println("first plan, " + created.size() + " actions");
            assertThat(created).hasSizeGreaterThan(30);
            ctl(tofu, "apply --auto-approve");
            assertSettled(tofu);

            Set<String> changed = samePlan(tofu.write("terraform.tfvars", "v = 2"));
            System.out.println("second plan, " + changed.size() + " actions");
            assertThat(changed).hasSizeGreaterThan(10);
            tofu.succeed("apply", "-no-color", "tofu.plan");
            assertThat(samePlan(tofu)).isEmpty();
            System.out.println("no action is left after the apply of tofu");

            ctl(tofu, "destroy --auto-approve");
            assertThat(tofu.succeed("state", "list")).isBlank();
        }
    }

    /// The slice of [#awsModulesArePlannedAndAppliedAlike] for the suite. It runs if the script has
    /// prepared its folder in this checkout.
    @Test
    void theAwsModuleForSecurityGroupsIsPlannedAlike() throws IOException {
        Path aws = repository().resolve("target/aws-modules");
        Path clone = aws.resolve("terraform-aws-security-group");
        assumeTrue(Files.isDirectory(clone), "the AWS provider and modules are not installed; run " + AWS_SCRIPT);
        TerraformProgram tofu = new TerraformProgram("tofu", folder.resolve("group"))
                .withLimit(Duration.ofMinutes(10))
                .useBackend(cluster.endpoint(), "group")
                .write("main.tf", SECURITY_GROUP.replace("CLONE", clone.toString()));
        initWithAwsProvider(tofu, aws);
        assertThat(samePlan(tofu)).as("the group and its three rules").hasSize(4);
    }

    private static Path repository() {
        Path candidate = Path.of("").toAbsolutePath();
        while (!Files.exists(candidate.resolve(AWS_SCRIPT))) {
            candidate = requireNonNull(candidate.getParent(), "the test must run inside the repository");
        }
        return candidate;
    }

    private void initWithAwsProvider(TerraformProgram tofu, Path aws) throws IOException {
        Path mirror = underOpenTofusRegistry(aws.resolve("plugins/registry.terraform.io"));
        tofu.succeed("init", "-no-color", "-plugin-dir=" + mirror);
    }

    /// Checks that neither program plans an action. An output may still change, because the AWS
    /// provider fills in some attributes only at the first refresh of a new object. Both programs
    /// must then find the same outputs changed, and `tofu` must find none without the refresh.
    private void assertSettled(TerraformProgram tofu) throws IOException {
        samePlan(tofu).forEach(action -> differ("after an apply: " + action));
        TerraformProgram.Outcome unrefreshed = tofu.run("plan", "-no-color", "-detailed-exitcode", "-refresh=false");
        if (unrefreshed.exitCode() != 0) {
            differ("tofu finds a change without a refresh: " + unrefreshed.output());
        }
    }

    /// Returns a folder that links the same providers under OpenTofu's registry, where the
    /// unchanged modules look for them.
    private Path underOpenTofusRegistry(Path providers) throws IOException {
        Path mirror = folder.resolve("mirror");
        try (Stream<Path> all = Files.walk(providers, 4)) {
            for (Path platform : all.filter(each -> providers.relativize(each).getNameCount() == 4)
                    .toList()) {
                Path link = mirror.resolve("registry.opentofu.org").resolve(providers.relativize(platform));
                Files.createDirectories(link.getParent());
                Files.createSymbolicLink(link, platform);
            }
        }
        return mirror;
    }

    private void writeCases(TerraformProgram tofu, int round) throws IOException {
        StringBuilder root = new StringBuilder(PROVIDERS
                + ROOT.replace("REPOSITORY", folder.resolve("repository").toString()));
        try (InputStream in = requireNonNull(StackParityTest.class.getResourceAsStream("/configurations.txt"))) {
            List<String> cases = List.of(new String(in.readAllBytes(), UTF_8).split("(?m)^=== ", -1));
            for (String each : cases.subList(1, cases.size())) {
                String name = each.substring(0, each.indexOf('\n'));
                List<String> texts = List.of(each.substring(name.length()).split("--- then", -1));
                Path module = Files.createDirectories(tofu.folder().resolve(name));
                Files.writeString(module.resolve("v.tf"), PROVIDERS + "variable \"v\" {}\n");
                Files.writeString(module.resolve("main.tf"), round == 1 ? texts.getFirst() : texts.getLast());
                root.append("module \"%s\" {\n source = \"./%s\"\n v = var.v\n}\n".formatted(name, name));
            }
        }
        tofu.write("main.tf", root.toString()).write("terraform.tfvars", "v = " + round);
    }

    private String ctl(TerraformProgram tofu, String words) {
        return cluster.ctl("stack " + words + " " + tofu.folder());
    }

    /// Compares the actions and the planned values of both plans, and returns ours.
    private Set<String> samePlan(TerraformProgram tofu, String... flags) throws IOException {
        String text = tofu.succeed(Stream.concat(Stream.of("plan", "-no-color", "-out=tofu.plan"), Stream.of(flags))
                .toArray(String[]::new));
        Set<String> theirs = new TreeSet<>();
        JsonObject theirPlan = firstObject(tofu.succeed("show", "-json", "tofu.plan"));
        if (theirPlan.get("resource_changes") instanceof JsonArray changes) {
            changes.forEach(
                    each -> theirs.add(action(each, each.getAsJsonObject().getAsJsonObject("change"))));
        }
        theirs.removeIf(each -> each.contains("[\"no-op\"]"));
        Set<String> ours = new TreeSet<>();
        String words = Stream.of(flags).map(flag -> " -" + flag).collect(Collectors.joining());
        JsonObject ourPlan = firstObject(ctl(tofu, "plan -o json" + words));
        ourPlan.getAsJsonArray("changes").forEach(each -> ours.add(action(each, each.getAsJsonObject())));
        ours.stream().filter(each -> !theirs.contains(each)).forEach(each -> differ("only ctl: " + each));
        theirs.stream().filter(each -> !ours.contains(each)).forEach(each -> differ("only tofu: " + each));
        if (ours.isEmpty()) {
            compareOutputs(ourPlan, theirPlan, text);
        }
        return ours;
    }

    private void compareOutputs(JsonObject ourPlan, JsonObject theirPlan, String theirText) {
        Set<String> ours = new TreeSet<>();
        ourPlan.getAsJsonArray("outputs").forEach(name -> ours.add(name.getAsString()));
        Set<String> theirs = new TreeSet<>();
        if (theirPlan.get("output_changes") instanceof JsonObject outputs) {
            theirs.addAll(outputs.keySet());
            theirs.removeIf(name ->
                    outputs.getAsJsonObject(name).get("actions").toString().contains("no-op"));
        }
        if (!theirs.isEmpty()) {
            System.out.println(theirText.substring(Math.max(0, theirText.indexOf("Changes to Outputs"))));
        }
        if (!ours.equals(theirs)) {
            differ("ctl changes the outputs " + ours + ", and tofu " + theirs);
        }
    }

    private void differ(String difference) {
        System.out.println(difference);
        differences.add(difference);
    }

    @AfterEach
    void thePlansWereEqual() {
        assertThat(differences).isEmpty();
    }

    private static String action(JsonElement change, JsonObject details) {
        String text = change.getAsJsonObject().get("address").getAsString() + " " + details.get("actions");
        // An object that is only forgotten has no planned value.
        return text.contains("forget")
                ? text
                : text + " "
                        + describe(details.get("after"), details.get("after_unknown"), details.get("after_sensitive"));
    }

    /// Describes a planned value. `tofu` marks its unknown and its sensitive parts in two further
    /// values of the same shape, while `ctl` replaces them by texts. Elements are sorted, because
    /// the two programs order sets differently.
    private static String describe(
            @Nullable JsonElement value, @Nullable JsonElement unknown, @Nullable JsonElement sensitive) {
        if (sensitive instanceof JsonPrimitive mark && mark.getAsBoolean()) {
            return "(sensitive value)";
        } else if (unknown instanceof JsonPrimitive mark && mark.getAsBoolean()) {
            return "(known after apply)";
        } else if (value instanceof JsonObject object) {
            Set<String> names = new TreeSet<>(object.keySet());
            names.addAll(unknown instanceof JsonObject marks ? marks.keySet() : Set.of());
            return names.stream()
                    .map(name -> name + "=" + describe(object.get(name), part(unknown, name), part(sensitive, name)))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (value instanceof JsonArray array) {
            return IntStream.range(0, array.size())
                    .mapToObj(i -> describe(array.get(i), part(unknown, i), part(sensitive, i)))
                    .sorted()
                    .collect(Collectors.joining(", ", "[", "]"));
        }
        return value instanceof JsonPrimitive primitive ? primitive.getAsString() : "null";
    }

    private static @Nullable JsonElement part(@Nullable JsonElement marks, String name) {
        return marks instanceof JsonObject object ? object.get(name) : null;
    }

    private static @Nullable JsonElement part(@Nullable JsonElement marks, int index) {
        return marks instanceof JsonArray array && index < array.size() ? array.get(index) : null;
    }

    private static JsonObject firstObject(String output) {
        return JsonParser.parseString(output.lines()
                        .filter(line -> line.startsWith("{"))
                        .findFirst()
                        .orElseThrow())
                .getAsJsonObject();
    }
}
