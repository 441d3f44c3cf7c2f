package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.TeamName;
import io.althing.api.v1.TeamsGrpc;
import io.althing.platform.SoloMember;
import io.althing.store.auth.UserLimit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class TeamsServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    @Test
    void aTeamCannotOwnTheNodeOfAMember() {
        ((SoloMember) fixture.protocolContext.member()).addFailedMember(9, "Prod-2", "192.0.2.1");
        var teams = TeamsGrpc.newBlockingStub(fixture.channel());

        assertThatThrownBy(() -> teams.add(TeamName.newBuilder().setName("prod").build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "the member Prod-2");

        var _ = teams.add(TeamName.newBuilder().setName("pro").build());
    }

    @Test
    void aNewTeamHasEveryKindOfLimit() {
        var _ = TeamsGrpc.newBlockingStub(fixture.channel())
                .add(TeamName.newBuilder().setName("shop").build());

        assertThat(fixture.protocolContext
                        .member()
                        .store()
                        .auth()
                        .limitsOfPayer("shop:team")
                        .values())
                .containsOnlyKeys(UserLimit.values());
    }
}
