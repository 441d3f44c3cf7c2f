package io.althing.access;

/// The party that the team `shop` attacks in a [TeamRun]. The scripts call it `bank`.
enum Victim {
    TEAM("bank", Client.BANK),
    /// A user who is in no team, and has the permissions that a team `shopbank` would have. Its names
    /// begin with the attacker's name.
    USER_WITHOUT_TEAM("shopbank", Client.WITHOUT_TEAM),
    /// Root, with names that no team can have, because they begin with a digit.
    ROOT("9bank", Client.VICTIM),
    /// Root, with keys under a prefix for which every team has a permission of Consul.
    ROOT_UNDER_SESSION("session", Client.VICTIM),
    ROOT_UNDER_AGENT("agent", Client.VICTIM);

    /// The word that begins all names of the victim.
    final String word;

    final Client client;

    Victim(String word, Client client) {
        this.word = word;
        this.client = client;
    }

    boolean isRoot() {
        return client == Client.VICTIM;
    }
}
