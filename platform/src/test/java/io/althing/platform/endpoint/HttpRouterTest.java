package io.althing.platform.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.platform.permission.RouteAccess;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpRouterTest {
    private record Route(String method, String pattern) implements RoutePattern {
        @Override
        public RouteAccess access() {
            return RouteAccess.PUBLIC;
        }
    }

    private final HttpRouter<Route> router = new HttpRouter<>(List.of(
            new Route("GET", "/kv/self"),
            new Route("GET", "/kv/{*}"),
            new Route("PUT", "/kv/{*}"),
            new Route("GET", "/query/{}/execute"),
            new Route(RoutePattern.ANY_METHOD, "/any")));

    private String find(String method, String path) {
        return switch (router.find(method, path)) {
            case HttpRouter.Found<Route> found -> found.route().pattern() + " " + found.parts();
            case HttpRouter.Missing<Route>(var allowed) -> "allowed " + allowed;
        };
    }

    @Test
    void theFirstRouteWithThePathAndTheMethodServesARequest() {
        assertThat(find("GET", "/kv/self")).isEqualTo("/kv/self []");
        assertThat(find("PUT", "/kv/self")).isEqualTo("/kv/{*} [self]");
        assertThat(find("PATCH", "/any")).isEqualTo("/any []");
    }

    @Test
    void theRestOfAPathKeepsItsSlashesAndMayBeEmpty() {
        assertThat(find("GET", "/kv/a//b+c/")).isEqualTo("/kv/{*} [a//b+c/]");
        assertThat(find("GET", "/kv/")).isEqualTo("/kv/{*} []");
        assertThat(find("GET", "/kv")).isEqualTo("/kv/{*} []");
    }

    @Test
    void partsAreDecodedAfterThePathIsSplit() {
        assertThat(find("GET", "/query/a%2Fb/execute")).isEqualTo("/query/{}/execute [a/b]");
        assertThatIllegalArgumentException().isThrownBy(() -> find("GET", "/query/%ff/execute"));
    }

    @Test
    void aMissingRouteNamesTheMethodsOfItsPath() {
        assertThat(find("POST", "/kv/self")).isEqualTo("allowed [GET, PUT]");
        for (String path : List.of("", "*", "/", "/kvs", "/query", "/query/a", "/query/a/b/execute", "/any/")) {
            assertThat(find("GET", path)).as(path).isEqualTo("allowed []");
        }
    }
}
