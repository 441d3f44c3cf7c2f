package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// An ID token that was issued to another application is no login, even if it also names the cluster.
class IdTokenPartiesTest {
    @Test
    void onlyATokenThatWasIssuedToTheClustersClientIsAccepted() throws Exception {
        Map<String, String> responses = Map.of(
                "'aud':'althing'", "sso.ann",
                "'aud':['althing'],'azp':'althing'", "sso.ann",
                "'aud':['althing','wiki'],'azp':'althing'", "sso.ann",
                "'aud':['althing','wiki'],'azp':'wiki'", "azp names another client",
                "'aud':'althing','azp':'wiki'", "azp names another client",
                "'aud':['althing','wiki']", "several audiences",
                "'aud':'wiki','azp':'althing'", "its audience");
        try (var issuer = new IdTokenIssuer();
                var cluster = new SecuredCluster(
                        "--oidc-issuer=" + issuer.url(), "--oidc-client-id=althing", "--oidc-roles=staff=other")) {
            issuer.advance();
            for (var each : responses.entrySet()) {
                String token =
                        issuer.token(UUID.randomUUID().toString(), each.getKey().replace('\'', '"'));
                Wire.Reply reply = SecuredCluster.http(
                        cluster.port("kubernetes"),
                        "POST",
                        "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                        Map.of("Authorization", "Bearer " + token, "Content-Type", "application/json"),
                        "{}");

                assertThat(reply.text()).as(each.getKey()).contains(each.getValue());
                assertThat(reply.isOk()).isEqualTo(each.getValue().equals("sso.ann"));
            }
        }
    }
}
