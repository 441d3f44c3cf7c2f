package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryFixture.put;
import static io.althing.feature.registry.state.RegistryFixture.putNode;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.store.module.KeyspaceView;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SpellingsTest {
    private final RegistryFixture registry = new RegistryFixture();

    /// The letter `a` ten times, in upper case where the number has a bit.
    private static String spelled(int number) {
        return Integer.toBinaryString(1024 | number)
                .substring(1)
                .replace('0', 'a')
                .replace('1', 'A');
    }

    private static RegistryOperation register(String service) {
        return put(service, new InstanceId("n", service), 0);
    }

    @Test
    void namesThatBeginAlikeInManyCasesCostNoReads() {
        registry.done(putNode("n"));
        for (int i = 0; i < 1024; i++) {
            registry.done(register(spelled(i) + "a".repeat(200) + i));
        }
        var reads = new AtomicInteger();
        var keys = registry.store.keys(RegistryModule.NUMBER);
        var view = new RegistryView((KeyspaceView) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KeyspaceView.class}, (_, method, arguments) -> {
                    reads.incrementAndGet();
                    return method.invoke(keys, arguments);
                }));

        assertThat(view.spellingsOfService("a".repeat(210) + "x")).isEmpty();
        assertThat(view.spellingsOfService("a".repeat(50_000))).isEmpty();
        assertThat(view.spellingsOfService("A".repeat(210) + 5)).containsExactly(spelled(5) + "a".repeat(200) + 5);
        assertThat(reads).hasValueLessThan(10);
    }

    @Test
    void aNameHasALimitedNumberOfSpellings() {
        registry.done(putNode("n"));
        for (int i = 0; i < RegistryRequest.SPELLINGS_MAX; i++) {
            registry.done(register(spelled(i)));
        }
        assertThat(registry.refusal(register(spelled(99)))).isEqualTo(RegistryResponse.Reason.TOO_MANY_SPELLINGS);
        registry.done(put(spelled(3), new InstanceId("n", "second"), 0));
        registry.done(new RegistryOperation.DeleteInstance(new InstanceId("n", spelled(1)), RegistryOperation.ANY));
        registry.done(register(spelled(99)));
        assertThat(registry.view().spellingsOfService(spelled(500))).hasSize(RegistryRequest.SPELLINGS_MAX);
    }

    @Test
    void servicesInGroupsOfNacosKeepTheirCase() {
        registry.done(putNode("n"), register("t@@G@@web"), register("t@@g@@web"));
        assertThat(registry.view().spellingsOfService("t@@G@@web")).containsExactly("t@@G@@web");
        assertThat(registry.view().spellingsOfService("t@@g@@web")).containsExactly("t@@g@@web");
    }

    @Test
    void namesAreFoundInAnyCase() {
        var instance = new InstanceId("Host", "Web-1");
        var check = new CheckId("Host", "Disk");
        registry.done(putNode("Host"), put("Web", instance, 0), put(check, "", Health.PASSING));

        assertThat(registry.view().spellingsOfService("web")).containsExactly("Web");
        assertThat(registry.view().spelling(new InstanceId("HOST", "web-1"))).isEqualTo(instance);
        assertThat(registry.view().spelling(new CheckId("host", "DISK"))).isEqualTo(check);
    }
}
