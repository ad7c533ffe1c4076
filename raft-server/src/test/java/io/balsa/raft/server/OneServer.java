package io.balsa.raft.server;

import io.balsa.raft.remote.RaftClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a cluster of one server, and the clients of its callers. */
final class OneServer {

    static final String ACCESS = """
            token read,write ada ada-0123456789abcdef
            token read,write bob bob-0123456789abcdef
            token read,write,admin auditor auditor-0123456789abcdef
            """;

    private OneServer() {}

    static String settings(Path folder) {
        return """
                balsa.cluster=bank
                balsa.node.data=FOLDER/data-{id}
                balsa.node.members.1=127.0.0.1:7001
                balsa.node.automatic-bootstrap=true
                balsa.peers.listen=127.0.0.1:0
                balsa.endpoint.listen=127.0.0.1:0
                """.replace("FOLDER", text(folder));
    }

    static String text(Path path) {
        return path.toString().replace('\\', '/');
    }

    static RaftServer of(Path folder, String settings) throws IOException {
        return new RaftServer(Files.writeString(folder.resolve("bank.properties"), settings), 1);
    }

    static RaftServer withTokens(Path folder) throws IOException {
        Path access = Files.writeString(folder.resolve("access.txt"), ACCESS);
        return of(folder, settings(folder) + "balsa.endpoint.access-file=" + text(access));
    }

    static RaftClient client(String caller, String... seeds) {
        return RaftClient.builder()
                .cluster("bank")
                .seeds(seeds)
                .token(caller + "-0123456789abcdef")
                .build();
    }
}
