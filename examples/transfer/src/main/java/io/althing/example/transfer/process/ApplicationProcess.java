package io.althing.example.transfer.process;

import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.transaction.Transactions;
import io.althing.example.transfer.business.Scenario;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/// The process that starts the transactions. It prints the number of each transaction that has
/// finished. It stores no state: after a restart, it continues with the first number that was not
/// reported. Repeating a transaction that the cluster already knows has no second effect.
public final class ApplicationProcess {
    private static final int AT_ONCE = 64;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// Retries calls sooner than the default policy does, so that the example finishes sooner.
    private static final RetryPolicy RETRY = new RetryPolicy(Duration.ofMillis(200), Duration.ofSeconds(2), 10, 0);

    private ApplicationProcess() {}

    /// Executes the transactions with the numbers from `first` to `last`, and returns when all have
    /// finished.
    ///
    /// @param last the end of the range, exclusive
    /// @param urls the URLs of the services, in the order of [Scenario#services]
    public static void run(Scenario scenario, List<String> endpoints, List<URI> urls, int first, int last)
            throws InterruptedException {
        TransactionOptions options =
                TransactionOptions.of(scenario.noun()).timeout(TIMEOUT).retryPolicy(RETRY);
        Semaphore places = new Semaphore(AT_ONCE);
        try (Althing althing = Althing.connect(endpoints.toArray(String[]::new));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Transactions transactions = althing.transactions().with(options);
            for (int i = first; i < last; i++) {
                int number = i;
                places.acquire();
                threads.execute(() -> {
                    execute(scenario, transactions, urls, number);
                    places.release();
                });
            }
        }
    }

    private static void execute(Scenario scenario, Transactions transactions, List<URI> urls, int number) {
        while (true) {
            try {
                scenario.execute(transactions, urls, number);
                System.out.println(number);
                return;
            } catch (AlthingException e) {
                System.err.println(scenario.id(number) + " is tried again: " + e.getMessage());
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
