package io.althing.simulation.check;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Generates the commands of root and of the teams' users. Some names are those of another team.
record TeamCommandGenerator(RandomGenerator random) {
    List<Command> preparation() {
        List<Command> all = new ArrayList<>(List.of(
                new AuthChange.AddUser(User.ROOT, ""),
                new AuthChange.GrantRole(User.ROOT, User.ROOT),
                new AuthChange.Enable(Bytes.utf8("key"))));
        TeamModel.TEAMS.forEach(team -> all.addAll(creation(team)));
        return all;
    }

    private List<Command> creation(String team) {
        return List.of(
                putTeam(team, true),
                limit(team),
                new AuthChange.AddUser(team + "-boss", ""),
                new AuthChange.GrantRole(team + "-boss", team + ":admin"));
    }

    private static Command putTeam(String team, boolean isNew) {
        var writes = List.of(new RangePermission(Access.READ_WRITE, range(team + "/")));
        var reads = List.of(new RangePermission(Access.READ, range(team + "/")));
        return new AuthChange.PutTeam(team, isNew, writes, writes, reads);
    }

    private Command limit(String team) {
        return new AuthChange.LimitRole(
                team + ":team", UserLimits.of(UserLimit.STORED_BYTES, random.nextInt(200, 600)));
    }

    /// Returns the commands of one task of an operator.
    List<Command> ofRoot() {
        String team = team();
        return switch (random.nextInt(12)) {
            case 0 -> {
                List<Command> all = new ArrayList<>(creation(team));
                all.addFirst(new AuthChange.DeleteTeam(team));
                yield all;
            }
            case 1, 2 -> List.of(new AuthChange.AddRole(team + ":frozen"), new AuthChange.DeleteRole(team + ":frozen"));
            case 3, 4 ->
                List.of(
                        new AuthChange.RevokePermission(team + ":writer", range(team + "/")),
                        new AuthChange.RevokePermission(team + ":admin", range(team + "/")),
                        putTeam(team, false));
            case 5 -> List.of(new AuthChange.GrantPermission(team + ":writer", permission(team)));
            case 6 -> creation(team);
            default -> {
                String user = user(team);
                yield List.of(new AuthChange.AddUser(user, ""), new AuthChange.GrantRole(user, role(team())));
            }
        };
    }

    Command ofUser(String team) {
        // An administrator that often deleted itself would leave little to check.
        String user = mostly(team) + pick("-app", "-guest");
        String edited = random.nextInt(4) == 0 ? role(team) : team + ":ci";
        return switch (random.nextInt(24)) {
            case 0 -> new AuthChange.AddUser(user, "");
            case 1 -> new AuthChange.DeleteUser(user);
            case 2 -> new AuthChange.ChangePassword(pick(user, user(team), User.ROOT), "");
            case 3, 4, 5 -> new AuthChange.GrantRole(user, pick(role(team), role(team), User.ROOT));
            case 6, 7, 8 -> new AuthChange.RevokeRole(user, role(team));
            case 9, 10 -> new AuthChange.AddRole(edited);
            case 11 -> new AuthChange.DeleteRole(pick(edited, team + ":frozen"));
            case 12, 13, 14 -> new AuthChange.GrantPermission(edited, permission(team));
            case 15 -> new AuthChange.RevokePermission(edited, range(prefix(team)));
            case 16 -> pick(limit(team), putTeam(team, false), new AuthChange.DeleteTeam(team()));
            case 17 -> new Command.DeleteRange(range(prefix(team)), false);
            default ->
                new Command.Put(
                        Bytes.utf8(prefix(team) + random.nextInt(3)),
                        Bytes.utf8(Integer.toString(random.nextInt(2_000))),
                        0,
                        false,
                        false,
                        false);
        };
    }

    String team() {
        return TeamModel.TEAMS.get(random.nextInt(TeamModel.TEAMS.size()));
    }

    private String mostly(String team) {
        return random.nextInt(3) == 0 ? team() : team;
    }

    String user(String team) {
        return team + pick("-boss", "-boss", "-boss", "-app", "-guest");
    }

    private String role(String team) {
        return mostly(team) + pick(":admin", ":writer", ":writer", ":reader", ":reader", ":ci", ":team");
    }

    String prefix(String team) {
        return random.nextInt(8) == 0 ? "common/" : mostly(team) + pick("/", "/ci/");
    }

    private RangePermission permission(String team) {
        return new RangePermission(pick(Access.READ, Access.READ_WRITE), range(prefix(team)));
    }

    static KeyRange range(String prefix) {
        return KeyRange.prefix(Bytes.utf8(prefix));
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
