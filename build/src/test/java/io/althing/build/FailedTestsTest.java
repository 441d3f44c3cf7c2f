package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailedTestsTest {
    private static String summary(String output) {
        var failedTests = new FailedTests();
        output.lines().forEach(failedTests::read);
        return failedTests.summary();
    }

    @Test
    void aFailureIsShownWithItsMessagesItsCausesAndItsOwnFrames() {
        assertThat(summary("""
                [ERROR] Tests run: 3, Errors: 1, Time elapsed: 3.7 s <<< FAILURE! -- in io.althing.KvTest
                [ERROR] io.althing.KvTest.put(int)[2] -- Time elapsed: 0.509 s <<< ERROR!
                java.io.IOException: no response
                \tat java.base/java.net.Socket.read(Socket.java:1)
                \tat io.althing.Rpc.a(Rpc.java:1)
                \tat io.althing.Rpc.b(Rpc.java:2)
                \tat io.althing.Rpc.c(Rpc.java:3)
                \tat io.althing.Rpc.d(Rpc.java:4)
                \tat io.althing.KvTest.send(KvTest.java:5)
                \tat io.althing.KvTest.put(KvTest.java:6)
                Caused by: java.io.EOFException
                \tat io.althing.Rpc.e(Rpc.java:7)
                \t... 3 more

                12:00:00 WARN a line of another test
                [ERROR] io.althing.KvTest.get -- Time elapsed: 0.1 s <<< FAILURE!
                org.opentest4j.AssertionFailedError:

                expected: 2
                [INFO] Running io.althing.LockTest
                12:00:01 WARN a line of another test
                """)).isEqualToNormalizingNewlines("""
                Failed tests: 2
                  io.althing.KvTest.put(int)[2]
                    java.io.IOException: no response
                      at io.althing.Rpc.a(Rpc.java:1)
                      at io.althing.Rpc.b(Rpc.java:2)
                      at io.althing.Rpc.c(Rpc.java:3)
                      at io.althing.KvTest.send(KvTest.java:5)
                    Caused by: java.io.EOFException
                      at io.althing.Rpc.e(Rpc.java:7)
                  io.althing.KvTest.get
                    org.opentest4j.AssertionFailedError:
                    expected: 2
                """);
    }

    @Test
    void aLongMessageIsShownWithItsBeginningAndItsEnd() {
        var output = new StringBuilder("[ERROR] io.althing.KvTest.put -- Time elapsed: 1 s <<< ERROR!\n");
        for (int line = 1; line <= 100; line++) {
            output.append("line ").append(line).append('\n');
        }

        assertThat(summary(output.toString()).lines().map(String::strip))
                .containsSequence("line 6", "(82 lines are omitted)", "line 89")
                .endsWith("line 100");
    }

    @Test
    void theSummaryIsBounded() {
        String failure = "[ERROR] io.althing.KvTest -- Time elapsed: 1 s <<< ERROR!\n"
                + ("Caused by: " + "x".repeat(1_000) + "\n").repeat(100);

        assertThat(summary(failure).lines()).hasSize(61).allMatch(line -> line.length() < 310);
        assertThat(summary(failure.repeat(25)).lines())
                .hasSize(61)
                .startsWith("Failed tests: 25, of which the first follow");
    }

    @Test
    void nothingIsShownWithoutAFailure() {
        assertThat(summary("[INFO] Tests run: 1, Errors: 0, Time elapsed: 1 s -- in io.althing.KvTest"))
                .isEmpty();
    }
}
