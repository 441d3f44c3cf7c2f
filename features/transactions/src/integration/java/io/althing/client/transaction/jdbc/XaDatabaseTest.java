package io.althing.client.transaction.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.XAConnection;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/// What real databases do with branches that another program has prepared.
@ParameterizedClass
@EnumSource
@Timeout(120)
@Tag("extended")
class XaDatabaseTest {
    private static final XaBranchId BRANCH = new XaBranchId("transfer-17", "bank", "a");

    @Parameter
    private DatabaseUnderTest database;

    private XaDatabase xa;

    @BeforeEach
    void open() throws Exception {
        xa = new XaDatabase(database.reset().xaDataSource());
    }

    private XAConnection prepare() throws Exception {
        XAConnection session = xa.connect();
        XAResource resource = session.getXAResource();
        resource.start(BRANCH, XAResource.TMNOFLAGS);
        DatabaseUnderTest.add(session.getConnection(), -10);
        resource.end(BRANCH, XAResource.TMSUCCESS);
        assertThat(resource.prepare(BRANCH)).isEqualTo(XAResource.XA_OK);
        return session;
    }

    @Test
    void anotherProgramFinishesABranchOnceItsSessionHasEnded() throws Exception {
        for (boolean isCommit : new boolean[] {false, true}) {
            XAConnection session = prepare();
            assertThat(xa.prepared("bank")).isEqualTo(List.of(BRANCH));
            assertThat(xa.prepared("shop")).isEmpty();
            try (ExecutorService thread = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<Boolean> finished = thread.submit(() -> xa.finish(BRANCH, isCommit));
                if (database != DatabaseUnderTest.H2 || !isCommit) {
                    // H2 rolls back the branch of a session that ends.
                    session.close();
                }
                assertThat(finished.get()).isTrue();
            }
            session.close();
            assertThat(xa.prepared("bank")).isEmpty();
            assertThat(xa.finish(BRANCH, isCommit)).isTrue();
            assertThat(database.balance()).isEqualTo(isCommit ? 90 : 100);
        }
    }
}
