package io.althing.compatibility.terraform.provider;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.client.Althing;
import io.althing.client.admin.Permission;
import io.althing.client.config.ConfigName;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.GroupSettings;
import io.althing.compatibility.terraform.StackCluster;
import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.plugin.PluginInstaller;
import io.althing.stacks.provider.PluginProvider;
import io.althing.stacks.provider.Provider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Althing's provider as a plugin of OpenTofu and Terraform, with their automatic mutual TLS.
@Tag("extended")
class AlthingProviderTest {
    private static final boolean THOROUGH = Integer.getInteger("althing.effort", 1) > 1;
    private static final String REPAIRED = "2 added, 4 changed, 0 destroyed";
    private static final String HEADER = """
            terraform {
              required_providers {
                althing = { source = "althing.internal/althing/althing" }
              }
            }
            provider "althing" { endpoints = ["ENDPOINT"] }
            """;
    private static final String RESOURCES = """
            resource "althing_key" "a" {
              key   = "NAME/a"
              value = althing_topic.a.id
            }
            resource "althing_role" "a" {
              name        = "NAME"
              permissions = [{ access = "read", prefix = "NAME/" },
                { access = "write", key = "a", range_end = "c", features = ["keys"] }]
            }
            resource "althing_user" "a" {
              name     = "NAME"
              password = "never-printed"
              roles    = [althing_role.a.name]
            }
            resource "althing_service_instance" "a" {
              service = "NAME"
              name    = "one"
              host    = "10.0.0.7"
              port    = 8080
              tags    = ["blue"]
              labels  = { zone = "a" }
            }
            resource "althing_config" "a" {
              application = "NAME"
              name        = "app.json"
              format      = "json"
              content     = jsonencode({ size = 1 })
            }
            resource "althing_topic" "a" {
              name   = "NAME"
              queues = 2
            }
            resource "althing_consumer_group" "a" { name = "NAME" }
            data "althing_key" "a" { key = althing_key.a.key }
            output "read" { value = data.althing_key.a.value }
            """;

    private final Althing althing = StackCluster.shared().client();

    @TempDir
    Path folder;

    private TerraformProgram host(String program, String text) throws IOException {
        PluginInstaller.install(folder.resolve("plugins"), folder.resolve("launcher"));
        var host = new TerraformProgram(program, folder.resolve("stack"))
                .withVariable("TF_DISABLE_PLUGIN_TLS", "")
                .withVariable(
                        "ALTHING_PROVIDER_LAUNCHER", folder.resolve("launcher").toString())
                .write(
                        "main.tf",
                        HEADER.replace("ENDPOINT", StackCluster.shared().endpoint()) + text);
        host.succeed("init", "-no-color", "-plugin-dir=" + folder.resolve("plugins"));
        return host;
    }

    /// A host starts the plugin's JVM several times for a command, which is slow on a busy machine.
    private static String succeed(TerraformProgram host, String... arguments) throws IOException {
        TerraformProgram.Started started = host.start(arguments);
        started.process()
                .onExit()
                .completeOnTimeout(started.process(), 4, TimeUnit.MINUTES)
                .join();
        TerraformProgram.Outcome outcome = started.await();
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    @Test
    @Tag("thorough")
    void openTofuCreatesEachKindAndRepairsItsDrift() throws IOException {
        String name = "provided";
        TerraformProgram tofu = host("tofu", RESOURCES.replace("NAME", name));
        assertThat(succeed(tofu, "apply", "-auto-approve", "-no-color"))
                .contains("7 added", "read = \"provided\"")
                .doesNotContain("never-printed");
        ServiceInstance instance = althing.services().instances(name).await().getFirst();
        assertThat(instance.address() + instance.zone()).isEqualTo("10.0.0.7:8080a");
        assertThat(althing.configs()
                        .read(ConfigName.of(name, "app.json"))
                        .await()
                        .text())
                .isEqualTo("{\"size\":1}");
        assertThat(althing.messagingAdmin().topic(name).await().queues()).hasSize(2);
        if (THOROUGH) {
            drift(name);
            assertThat(succeed(tofu, "apply", "-auto-approve", "-no-color"))
                    .contains(REPAIRED)
                    .doesNotContain("never-printed");
            assertRepaired(name);
        }
    }

    @Test
    void ourEngineUsesTheBuiltInProviderWithItsOwnConnection() throws IOException {
        String name = "built-in";
        Files.writeString(
                folder.resolve("main.tf"),
                HEADER.replaceFirst("provider \"althing.*", "") + RESOURCES.replace("NAME", name));
        assertThat(stack("apply", name)).contains("7 added").doesNotContain("never-printed");
        drift(name);
        assertThat(stack("apply", name)).contains(REPAIRED).doesNotContain("never-printed");
        assertRepaired(name);
        assertThat(stack("destroy", name)).contains("7 destroyed").doesNotContain("never-printed");
        assertThat(althing.access().users().await()).doesNotContain(name);
    }

    private String stack(String command, String name) {
        var outcome = StackCluster.shared().run("stack", command, folder.toString(), "--name", name, "--auto-approve");
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    private void drift(String name) {
        ServiceInstance instance = althing.services().instances(name).await().getFirst();
        althing.kv().put(name + "/a", "changed").await();
        althing.access().revokeRole(name, name).await();
        althing.access()
                .grant(name, new Permission(Permission.Kind.READWRITE, Keys.all()))
                .await();
        althing.serviceAdmin().deregister(instance).await();
        althing.configAdmin().remove(ConfigName.of(name, "app.json"), "drift").await();
        althing.messagingAdmin().save(GroupSettings.of(name).maxAttempts(3)).await();
    }

    private void assertRepaired(String name) {
        assertThat(althing.kv().get(name + "/a").await().orElseThrow().value().utf8())
                .isEqualTo(name);
        assertThat(althing.access().rolesOf(name).await()).containsExactly(name);
        assertThat(althing.access().permissionsOf(name).await())
                .hasSize(2)
                .contains(new Permission(Permission.Kind.READ, Keys.prefix(name + "/")))
                .contains(new Permission(
                        Permission.Kind.WRITE, Keys.between(Bytes.of("a"), Bytes.of("c")), List.of("keys")));
        assertThat(althing.messagingAdmin().group(name).await().settings().maxAttempts())
                .isEqualTo(16);
    }

    @Test
    @Tag("thorough")
    void terraformImportsAKey() throws IOException {
        assumeTrue(THOROUGH, "it starts three JVMs; -Dalthing.effort=2 runs it");
        althing.kv().put("imported/a", "1").await();
        TerraformProgram terraform = host("terraform", """
                resource "althing_key" "a" {
                  key   = "imported/a"
                  value = "1"
                }
                import {
                  to = althing_key.a
                  id = "imported/a"
                }
                """);
        assertThat(succeed(terraform, "plan", "-no-color"))
                .contains("1 to import, 0 to add, 0 to change, 0 to destroy");
    }

    @Test
    @Tag("thorough")
    void ourClientCreatesImportsAndDeletesEachKindOverProtocol6() throws IOException {
        Path launcher = folder.resolve("launcher");
        PluginInstaller.install(folder, launcher);
        try (Provider provider = PluginProvider.start(launcher, folder, PluginProvider.Timeouts.DEFAULT, _ -> {})) {
            provider.configure(Configured.of(
                    provider.schema().provider(),
                    "endpoints = [\"" + StackCluster.shared().endpoint() + "\"]"));
            Map.of(
                            "althing_key",
                            "key = \"six/a\", value = \"1\"",
                            "althing_user",
                            "name = \"six\"",
                            "althing_role",
                            "name = \"six\", permissions = [{ access = \"read\", prefix = \"\" },"
                                    + " { access = \"write\", key = \"k\" }]",
                            "althing_service_instance",
                            "service = \"six\", name = \"a/b\", host = \"h\", port = 1",
                            "althing_config",
                            "application = \"six\", name = \"a\", format = \"text\", content = \"x\"",
                            "althing_topic",
                            "name = \"six\", type = \"ordered\"",
                            "althing_consumer_group",
                            "name = \"six\", ordered = true")
                    .forEach((type, arguments) -> lifeCycle(
                            provider, type, Configured.of(provider.schema().resource(type), arguments)));
            Value wrong = Configured.of(provider.schema().resource("althing_topic"), "name = \"a\", type = \"fast\"");
            assertThatThrownBy(() -> provider.validateResource("althing_topic", wrong))
                    .hasMessageContaining("type must be one of");
        }
    }

    private static void lifeCycle(Provider provider, String type, Value configuration) {
        Provider.Applied created = Configured.create(provider, type, configuration);
        assertThat(created.errors()).as(type).isEmpty();
        Value state = created.state().value();
        assertThat(provider.importResource(type, state.get("id").asString()).value())
                .isEqualTo(state);
        assertThat(provider.plan(type, provider.read(type, created.state()), state, configuration)
                        .state()
                        .value())
                .isEqualTo(state);

        Provider.Applied again = Configured.create(provider, type, configuration);
        assertThat(again.errors()).singleElement().asString().contains("exists already");
        assertThat(again.state().value().isNull()).isTrue();

        assertThat(provider.apply(type, state, new Provider.Stored(Value.NULL), Value.NULL)
                        .errors())
                .isEmpty();
        assertThat(provider.read(type, created.state()).value().isNull())
                .as(type)
                .isTrue();
    }
}
