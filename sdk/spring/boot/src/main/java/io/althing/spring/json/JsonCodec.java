package io.althing.spring.json;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/// Converts the arguments of `@Saga`, `@Try` and `@AlthingListener` methods to and from JSON. By
/// default the starter uses the application's Jackson: version 2 with Spring Boot 3, and version 3
/// with Spring Boot 4. Define a bean of this type to replace it. All methods throw unchecked
/// exceptions if a value cannot be converted.
public interface JsonCodec {
    /// The fallback for applications without Jackson. Its methods throw, so the application fails
    /// only if it needs JSON.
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
