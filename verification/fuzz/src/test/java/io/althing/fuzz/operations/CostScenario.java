package io.althing.fuzz.operations;

import java.util.List;
import java.util.function.Consumer;

/// Requests whose time is compared with their charge. Each run sends the same requests.
///
/// @param name begins with the name of the feature, or with `store` or `prefix`
/// @param start the entries that lead to the first state
/// @param isOnDisk whether the store uses RocksDB instead of the faster engine in the heap
record CostScenario(String name, List<GoldenLog.Entry> start, boolean isOnDisk, Consumer<ApplyMeter> requests) {}
