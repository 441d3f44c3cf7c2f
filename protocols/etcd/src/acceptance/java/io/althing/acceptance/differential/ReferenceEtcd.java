package io.althing.acceptance.differential;

import io.althing.acceptance.EtcdProcess;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;

/// Versions of etcd to compare with. Tests are skipped if a version is not available.
enum ReferenceEtcd {
    /// The installed one; Debian has version 3.4.
    INSTALLED {
        @Override
        EtcdProcess start(Path root) throws IOException {
            ForeignPrograms.find("etcd");
            return EtcdProcess.start(root);
        }
    },

    /// Built from source if Go is installed. That takes minutes, so only thorough tests use it.
    V3_6 {
        @Override
        EtcdProcess start(Path root) throws IOException {
            return EtcdProcess.start(EtcdBuild.program().toString(), root);
        }
    };

    abstract EtcdProcess start(Path root) throws IOException;
}
