package io.althing.spring.json;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/// Writes and reads the JSON of `@Saga`, `@Try` and `@AlthingListener`. The starter uses the
/// application's Jackson: 2 with Spring Boot 3, and 3 with Spring Boot 4. A bean of this type
/// replaces it. All methods throw unchecked exceptions for values that do not fit.
public interface JsonCodec {
    /// For applications without Jackson: only the use of JSON fails.
    JsonCodec MISSING = new JsonCodec() {
        @Override
        public String write(Object value) {
            throw missing();
        }

        @Override
        public Object read(String json, Type type) {
            throw missing();
        }

        @Override
        public Object readElement(String array, int index, Type type) {
            throw missing();
        }

        private IllegalStateException missing() {
            return new IllegalStateException("@Saga, @Try and typed parameters of @AlthingListener need JSON: add"
                    + " spring-boot-starter-json (Spring Boot 3) or spring-boot-starter-jackson (4), or a JsonCodec");
        }
    };

    String write(Object value);

    @Nullable
    Object read(String json, Type type);

    /// Reads one element of an array.
    @Nullable
    Object readElement(String array, int index, Type type);
}
