package io.althing.platform;

import io.althing.node.Member;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sets up the teams `shop` and `bank` for tests of shared capacity. The teams have no limits and
/// may write all names, so only the fair shares keep `shop` from locking out `bank`.
public final class CompetingTeams {
    public static final Caller SHOP = Caller.of("shop-job");
    public static final Caller BANK = Caller.of("bank-job");

    private CompetingTeams() {}

    /// Returns the commands that add the teams and their users, and turn authentication on.
    public static List<Command> commands() {
        var all = List.of(new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.EMPTY)));
        var commands = new ArrayList<Command>(List.of(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST)));
        for (String team : List.of("shop", "bank")) {
            commands.add(new AuthChange.PutTeam(team, true, all, all, List.of()));
            commands.add(new AuthChange.AddUser(team + "-job", ""));
            commands.add(new AuthChange.GrantRole(team + "-job", team + ":writer"));
        }
        commands.add(new AuthChange.AddUser("root", ""));
        commands.add(new AuthChange.GrantRole("root", "root"));
        commands.add(new AuthChange.Enable(Bytes.utf8("key")));
        return commands;
    }

    public static void addTo(Member member) {
        for (Command command : commands()) {
            var applied = new CompletableFuture<Object>();
            member.write(command, applied::complete);
            applied.join();
        }
    }
}
