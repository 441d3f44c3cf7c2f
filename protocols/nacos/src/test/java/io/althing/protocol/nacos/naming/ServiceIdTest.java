package io.althing.protocol.nacos.naming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceIdTest {
    @Test
    void aServiceOfTheDefaultGroupHasTheSameNameForAllProtocols() {
        assertThat(ServiceId.of("", null, "web").registryName()).isEqualTo("web");
        assertThat(ServiceId.of("public", "DEFAULT_GROUP", "web").registryName())
                .isEqualTo("web");
        assertThat(ServiceId.of("test", "a", "web").registryName()).isEqualTo("test@@a@@web");
    }

    @Test
    void theNameInTheRegistryIdentifiesTheService() {
        for (ServiceId service : new ServiceId[] {
            ServiceId.of("", "", "web"), ServiceId.of("test", "a", "web"), ServiceId.of("", "a", "w")
        }) {
            assertThat(ServiceId.ofRegistry(service.registryName())).isEqualTo(service);
        }
    }

    @Test
    void aNameCanHaveItsGroupInFront() {
        assertThat(ServiceId.of("", "DEFAULT_GROUP", "a@@web")).isEqualTo(ServiceId.of("", "a", "web"));
        assertThatThrownBy(() -> ServiceId.of("", "a", "x@@y@@z")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ServiceId.of("", "a", null)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void twoServicesNeverHaveOneNameInTheRegistry() {
        var parts =
                List.of("", "public", "default", "DEFAULT_GROUP", "a", "A", "a@", "@a", "a@@a", "@@a", "a@@@a", "a@a");
        var services = new HashMap<String, ServiceId>();
        for (String namespace : parts) {
            for (String group : parts) {
                for (String name : parts) {
                    ServiceId service;
                    try {
                        service = ServiceId.of(namespace, group, name);
                    } catch (IllegalArgumentException _) {
                        continue;
                    }
                    assertThat(services.computeIfAbsent(service.registryName(), _ -> service))
                            .isEqualTo(service);
                    assertThat(ServiceId.ofRegistry(service.registryName())).isEqualTo(service);
                }
            }
        }
        assertThat(services).containsKeys("a", "A", "a@", "a@a", "default@@DEFAULT_GROUP@@a");
    }
}
