package io.althing.feature.messaging.state.model;

import io.althing.platform.encoding.Validated;
import java.util.List;

/// Identifies a client's request as a whole, with all parts that it has for other features.
///
/// @param digest a hash of the request's content; 0 if it is not known
/// @param numbers the numbers that the client has given to the request or to its parts
public record RequestIdentity(long digest, List<Sequence> numbers) {
    public RequestIdentity {
        numbers = List.copyOf(numbers);
    }

    /// The number of one request of a producer.
    ///
    /// @param answeredBelow the producer will not repeat its requests below this number
    public record Sequence(String producer, long sequence, long answeredBelow) implements Validated {
        @Override
        public void validate() {
            MessagingNames.checkText("name of a producer", producer, MessagingNames.PRODUCER_LENGTH_MAX);
            if (answeredBelow < 0 || answeredBelow > sequence) {
                throw new IllegalArgumentException("`sequence` is " + sequence + " and `answered_below` is "
                        + answeredBelow + ": neither can be negative, and `sequence` cannot be the smaller one");
            }
        }
    }
}
