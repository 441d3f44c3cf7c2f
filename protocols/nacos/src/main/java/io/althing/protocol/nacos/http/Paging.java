package io.althing.protocol.nacos.http;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The page of a list that a request asks for.
///
/// @param number the page number, starting at 1
record Paging(int number, int size) {
    private static final int SIZE_DEFAULT = 100;

    /// Reads the page parameters of a request. The page size is not capped, because clients fetch
    /// all items as one huge page. The response budget limits the memory instead.
    static Paging of(NacosHttpRequest call) {
        return new Paging(
                call.parameter("pageNo").isEmpty() ? 1 : Math.max(1, (int) call.number("pageNo", 0, Integer.MAX_VALUE)),
                call.parameter("pageSize").isEmpty()
                        ? SIZE_DEFAULT
                        : (int) call.number("pageSize", 1, Integer.MAX_VALUE));
    }

    long skipped() {
        return (number - 1L) * size;
    }

    <T> List<T> of(List<T> all) {
        return all.stream().skip(skipped()).limit(size).toList();
    }

    /// Returns the fields of a page in Nacos' format.
    Map<String, Object> page(int total, List<?> items) {
        return new TreeMap<>(Map.of(
                "totalCount", total,
                "pageNumber", number,
                "pagesAvailable", Math.ceilDiv(total, size),
                "pageItems", items));
    }
}
