package io.althing.examples;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.StripedLock;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Kv;
import io.althing.client.kv.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The stock of a shop, sold by many threads of many processes, with no piece sold twice.
///
/// A sale reads the stock of an item, decides, and writes the new stock. A lock per item separates
/// concurrent sales of one item, and lets those of other items continue: a hundred items have a
/// hundred locks, taken from one [StripedLock]. Two items with the same stripe wait for each other,
/// which costs only time.
///
/// A lock alone does not stop a late sale: its thread may be paused between reading and writing for
/// longer than its session lasts. [FencedKeys] stops it.
///
/// This stock is stored in the cluster's own keys, so `althing.transact` would work without a lock.
/// Locks are for stocks that are stored elsewhere (with `JdbcGuard` instead of `KvGuard`), and for
/// items with so many concurrent sales that optimistic transactions would conflict again and again.
public final class Stock {
    private static final int STRIPES = 100;

    private final Kv kv;
    private final String name;
    private final StripedLock locks;

    /// Creates a handle to the stock.
    ///
    /// @param name the name of the stock, which must be the same in all processes
    public Stock(Althing althing, String name) {
        this.kv = althing.kv();
        this.name = name;
        this.locks = althing.locks().striped(name, STRIPES);
    }

    /// Sets the stock of an item.
    public void fill(String item, long pieces) {
        try (Grant grant = lock(item)) {
            write(new FencedKeys(kv, grant), item, pieces);
        }
    }

    /// Sells some pieces of an item. If there are not enough, sells nothing and returns false.
    public boolean sell(String item, long pieces) {
        if (pieces < 1) {
            throw new IllegalArgumentException("the number of pieces must be at least 1, not " + pieces);
        }
        try (Grant grant = lock(item)) {
            FencedKeys keys = new FencedKeys(kv, grant);
            long left = left(keys, item);
            if (left < pieces) {
                return false;
            }
            write(keys, item, left - pieces);
            return true;
        }
    }

    /// Returns the remaining stock, for display: it may change at any time.
    public long left(String item) {
        return kv.get(key(item))
                .await()
                .map(pair -> Long.parseLong(pair.value().utf8()))
                .orElse(0L);
    }

    Grant lock(String item) {
        return locks.of(item).acquire().await();
    }

    long left(FencedKeys keys, String item) {
        return keys.read(key(item)).map(Bytes::utf8).map(Long::parseLong).orElse(0L);
    }

    void write(FencedKeys keys, String item, long left) {
        keys.write(Put.of(key(item), Long.toString(left)));
    }

    private String key(String item) {
        return name + "/" + item;
    }

    /// Lets a thousand customers buy from two shops that share a hundred items with five pieces
    /// each.
    public static void main(String... endpoints) throws InterruptedException, ExecutionException {
        int items = 100;
        int pieces = 5;
        int customers = 1000;
        ExecutorService threads = Executors.newFixedThreadPool(32);
        try (Althing first = ExampleCluster.connect(endpoints);
                Althing second = ExampleCluster.connect(endpoints)) {
            List<Stock> shops = List.of(new Stock(first, "examples/stock"), new Stock(second, "examples/stock"));
            List<Future<?>> shelves = new ArrayList<>();
            for (int item = 0; item < items; item++) {
                String name = "item-" + item;
                shelves.add(threads.submit(() -> shops.get(0).fill(name, pieces)));
            }
            for (Future<?> shelf : shelves) {
                shelf.get();
            }
            System.out.println(items + " items, " + pieces + " pieces of each: " + items * pieces);

            long began = System.nanoTime();
            SplittableRandom random = new SplittableRandom(1);
            List<Future<Boolean>> sales = new ArrayList<>();
            for (int customer = 0; customer < customers; customer++) {
                Stock shop = shops.get(customer % shops.size());
                String item = "item-" + random.nextInt(items);
                sales.add(threads.submit(() -> shop.sell(item, 1)));
            }
            int sold = 0;
            for (Future<Boolean> sale : sales) {
                sold += sale.get() ? 1 : 0;
            }
            long millis = (System.nanoTime() - began) / 1_000_000;
            System.out.println(customers + " customers in 32 threads and two shops: " + millis + " ms");

            long left = 0;
            for (int item = 0; item < items; item++) {
                left += shops.get(0).left("item-" + item);
            }
            System.out.println("sold " + sold + ", left " + left + ", together " + (sold + left));
        } finally {
            threads.shutdown();
        }
    }
}
