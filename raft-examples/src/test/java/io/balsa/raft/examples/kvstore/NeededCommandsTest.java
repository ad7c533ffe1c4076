package io.balsa.raft.examples.kvstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.examples.kvstore.server.KvServer;
import io.balsa.raft.fixtures.InProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
final class NeededCommandsTest {

    @ParameterizedTest
    @ValueSource(strings = {"help", "help set", "set --help", "--cluster x set key", "server --help"})
    void theProgramBehavesAsWithAllItsCommands(String line) {
        String[] args = line.split(" ", -1);

        assertThat(InProcess.run(KvStoreMain.commandLineFor(args, KvServer.Parts::usual), List.of(args)))
                .isEqualTo(InProcess.run(KvStoreMain.commandLine(), List.of(args)));
    }
}
