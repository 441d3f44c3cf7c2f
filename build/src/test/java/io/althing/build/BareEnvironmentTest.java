package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BareEnvironmentTest {
    @Test
    void aShellFindsBasicToolsButNoInstalledProgramAndNoLocale(@TempDir Path folder) throws IOException {
        Path vault = Checkout.write(folder, "installed/vault", "#!/bin/sh\n");
        assertThat(vault.toFile().setExecutable(true)).isTrue();
        var shell = new ProcessBuilder("/bin/sh", "-c", "command -v vault; command -v sed; echo \"[$LANG$LC_ALL]\"");
        shell.environment().merge("PATH", ":" + vault.getParent(), String::concat);
        shell.environment().put("LANG", "C.UTF-8");
        shell.environment().put("LC_ALL", "C.UTF-8");
        assertThat(shell.start().inputReader().lines()).contains(vault.toString(), "[C.UTF-8C.UTF-8]");

        BareEnvironment.apply(shell.environment(), folder.resolve("bin"));

        assertThat(shell.start().inputReader().lines()).containsExactly(folder + "/bin/sed", "[]");
    }
}
