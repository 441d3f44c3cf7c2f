package io.althing.example.transfer.run;

import io.althing.example.transfer.business.Scenario;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The command-line options of the example.
///
/// @param scenario `transfer` or `order`
/// @param transactions the number of transactions to run
/// @param isChaos whether to kill processes and to lose, repeat and delay calls
/// @param seed the random seed that chooses the processes to kill
public record RunOptions(String scenario, int transactions, boolean isChaos, long seed) {
    public static final String USAGE = """
            usage: ./althing example transfer|order [--transfers N | --orders N] [--chaos] [--seed N]

              transfer      transfers between accounts of three banks, as sagas
              order         orders over a book of orders, accounts and a stock, with TCC
              --transfers   how many transactions, 1,000 by default; --orders is the same
              --chaos       members, services and the application are killed at random; calls are lost, repeated
                            and delayed
              --seed        chooses what is killed, random by default
            """;

    private static final int TRANSACTIONS = 1_000;
    private static final int SEED_MAX = 1_000_000;

    /// Parses the command-line arguments.
    ///
    /// @throws IllegalArgumentException if the arguments are not valid
    public static RunOptions parse(List<String> arguments) {
        String named = arguments.isEmpty() ? "transfer" : arguments.getFirst();
        RunOptions options = new RunOptions(
                named, TRANSACTIONS, false, ThreadLocalRandom.current().nextInt(1, SEED_MAX));
        Scenario.of(options.scenario);
        for (int i = 1; i < arguments.size(); i++) {
            String argument = arguments.get(i);
            switch (argument) {
                case "--chaos" -> options = new RunOptions(options.scenario, options.transactions, true, options.seed);
                case "--transfers", "--orders" -> {
                    int count = (int) number(arguments, ++i);
                    options = new RunOptions(options.scenario, count, options.isChaos, options.seed);
                }
                case "--seed" -> {
                    long seed = number(arguments, ++i);
                    options = new RunOptions(options.scenario, options.transactions, options.isChaos, seed);
                }
                default -> throw new IllegalArgumentException("unknown argument '" + argument + "'");
            }
        }
        return options;
    }

    private static long number(List<String> arguments, int position) {
        String text = position < arguments.size() ? arguments.get(position) : "";
        if (!text.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(
                    arguments.get(position - 1) + " needs a number from 1 to 999999999, not '" + text + "'");
        }
        return Long.parseLong(text);
    }
}
