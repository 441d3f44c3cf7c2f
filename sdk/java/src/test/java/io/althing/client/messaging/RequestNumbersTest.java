package io.althing.client.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RequestNumbersTest {
    @Test
    void aRequestThatMayBeRepeatedIsNeverDeclaredAsAnswered() {
        var numbers = new RequestNumbers();
        var random = new SplittableRandom(1);
        var underWay = new ArrayList<RequestNumbers.Numbered>();
        long declared = 0;
        for (int i = 0; i < 3_000; i++) {
            var next = numbers.begin();
            underWay.add(next);
            declared = Math.max(declared, next.answeredBelow());
            assertThat(underWay)
                    .noneMatch(
                            each -> each.producer().equals(next.producer()) && each.sequence() < next.answeredBelow());
            while (underWay.size() > random.nextInt(12)) {
                numbers.end(underWay.remove(random.nextInt(underWay.size())));
            }
        }

        assertThat(declared).isGreaterThan(450);
    }
}
